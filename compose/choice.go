package compose

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// The providers, in the order in which auto tries them; a URL from the
// environment and a kept broker come before.
const (
	Auto      = "auto"
	Real      = "real" // auto without a stand-in
	Container = "container"
	Native    = "native"
	Embedded  = "embedded"
	URL       = "url"
)

func providers() []string { return []string{Container, Native, Embedded} }

func unknown(provider string) error {
	return fmt.Errorf("no provider is named %q: want auto, real, %s or a URL", provider, strings.Join(providers(), ", "))
}

// EnvChoice is the variable that chooses a provider or names a broker's URL.
const EnvChoice = "MQLAB_BROKER"

// Choice is what the user asked for: a provider's name or a URL, for all
// products or for one.
type Choice struct {
	product, want string
}

// ParseChoices reads --broker values: auto, real, container, native, embedded, a URL, or any of
// them behind PRODUCT=. Without any, the environment's is taken. A text that
// may hold a password is never part of an error.
func ParseChoices(r *brokers.Registry, flags []string) ([]Choice, error) {
	if env := os.Getenv(EnvChoice); len(flags) == 0 && env != "" {
		flags = strings.Split(env, ",")
	}
	var cs []Choice
	for _, f := range flags {
		c := Choice{want: f}
		if product, want, ok := strings.Cut(f, "="); ok && slices.Contains(r.Names(), product) {
			c = Choice{product, want}
		}
		if strings.Contains(c.want, "://") {
			a, err := brokers.ParseAddress(c.want)
			if err != nil {
				return nil, err
			}
			product := productOf(r, a)
			if product == "" || c.product != "" && c.product != product {
				return nil, fmt.Errorf("broker URL with scheme %s: no driver takes it here", a.Scheme())
			}
			c.product = product
		} else if c.want != Auto && c.want != Real && !slices.Contains(providers(), c.want) {
			return nil, unknown(c.want)
		}
		cs = append(cs, c)
	}
	return cs, nil
}

// Unused returns the product of an address that was given although no lab of
// that product is run, or nothing.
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

// choose finds what the user asked for about a product.
func choose(product string, choices []Choice) string {
	want := Auto
	for _, c := range choices {
		if c.product == product || c.product == "" && want == Auto {
			want = c.want
		}
	}
	return want
}
