package compose

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// The provider names. Auto tries Container, Native and Embedded in that order, unless a URL or
// a kept broker is available.
const (
	Auto      = "auto"
	Real      = "real" // like auto, but never a simulated broker
	Container = "container"
	Native    = "native"
	Embedded  = "embedded"  // the simulated broker, as stored state and JSON name it
	Simulated = "simulated" // accepted as input for Embedded
	URL       = "url"
)

func providers() []string { return []string{Container, Native, Embedded} }

// canonical returns the stored name of a provider that the user has named.
func canonical(provider string) string {
	if provider == Simulated {
		return Embedded
	}
	return provider
}

// DisplayName returns the name of a provider in messages for people.
func DisplayName(provider string) string {
	if provider == Embedded {
		return Simulated
	}
	return provider
}

// automatic reports whether the user has left the choice of provider to mqlab.
func automatic(want string) bool { return want == Auto || want == Real }

func unknown(provider string) error {
	return fmt.Errorf("no provider is named %q: want auto, real, container, native, simulated or a URL", provider)
}

// EnvChoice is the variable that chooses a provider or names a broker's URL.
const EnvChoice = "MQLAB_BROKER"

// Choice is a --broker value: a provider's name or a URL, for all products or for a single
// product.
type Choice struct {
	product, want string
}

// ParseChoices parses --broker values: auto, real, container, native, simulated (or embedded)
// or a URL, each with an optional PRODUCT= prefix. Without flags, the values come from
// MQLAB_BROKER. Errors name the flag or the variable, and never quote a URL, which may contain
// a password.
func ParseChoices(r *brokers.Registry, flags []string) ([]Choice, error) {
	origin := "--broker"
	if env := os.Getenv(EnvChoice); len(flags) == 0 && env != "" {
		origin, flags = EnvChoice, strings.Split(env, ",")
	}
	var cs []Choice
	for _, f := range flags {
		c := Choice{want: f}
		if product, want, ok := strings.Cut(f, "="); ok && slices.Contains(r.Names(), product) {
			c = Choice{product, want}
		}
		c.want = canonical(c.want)
		if strings.Contains(c.want, "://") {
			a, err := brokers.ParseAddress(c.want)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", origin, err)
			}
			product := productOf(r, a)
			mismatch := c.product != "" && c.product != product
			if product == "" || mismatch {
				return nil, fmt.Errorf("%s: broker URL with scheme %s: no driver accepts this scheme for the chosen product", origin, a.Scheme())
			}
			c.product = product
		} else if !automatic(c.want) && !slices.Contains(providers(), c.want) {
			return nil, fmt.Errorf("%s: %w", origin, unknown(c.want))
		}
		cs = append(cs, c)
	}
	return cs, nil
}

// PreferSimulated lets auto stand for the simulated broker. PRODUCT=auto often only names a product, so a provider for
// all products still applies, also one from MQLAB_BROKER.
func PreferSimulated(r *brokers.Registry, cs []Choice) []Choice {
	fromVariable, _ := ParseChoices(r, nil) // flags take the place of an invalid value
	general := slices.DeleteFunc(slices.Concat(cs, fromVariable), func(c Choice) bool { return c.product != "" })
	return slices.Concat(cs, general, []Choice{{want: Embedded}})
}

func withoutURLs(cs []Choice) []Choice {
	return slices.DeleteFunc(slices.Clone(cs), func(c Choice) bool { return strings.Contains(c.want, "://") })
}

// Unused returns a product that has a URL in cs but is not among products, or "".
func Unused(cs []Choice, products []string) string {
	for _, c := range cs {
		if strings.Contains(c.want, "://") && !slices.Contains(products, c.product) {
			return c.product
		}
	}
	return ""
}

func productOf(r *brokers.Registry, a brokers.Address) string {
	for _, name := range r.Names() {
		if d, err := r.Driver(name); err == nil && d.Scheme() == a.Scheme() {
			return name
		}
	}
	return ""
}

// DemandsReal reports whether the user has chosen `real` for a product.
func DemandsReal(product string, choices []Choice) bool { return choose(product, choices) == Real }

// choose returns the provider or URL that the user chose for a product.
func choose(product string, choices []Choice) string {
	want := Auto
	for _, c := range choices {
		isDefault := c.product == "" && want == Auto
		if c.product == product || isDefault {
			want = c.want
		}
	}
	return want
}
