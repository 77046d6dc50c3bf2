package compose

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
)

// named is a driver stub with only a name and a scheme.
type named struct {
	brokers.Driver
	name, scheme string
}

func (n named) Name() string   { return n.name }
func (n named) Scheme() string { return n.scheme }

func two() *brokers.Registry {
	return brokers.NewRegistry(named{name: "one", scheme: "first"}, named{name: "two", scheme: "second"})
}

func TestParseChoices(t *testing.T) {
	const url = "first://user:secret@127.0.0.1:1"
	for name, c := range map[string]struct {
		env      string
		flags    []string
		one, two string
		unused   string // when only labs of two are run
	}{
		"nothing":                   {"", nil, Auto, Auto, ""},
		"for all":                   {"", []string{Native}, Native, Native, ""},
		"for one":                   {"", []string{"one=embedded"}, Embedded, Auto, ""},
		"for one before all":        {"", []string{"one=embedded", Native}, Embedded, Native, ""},
		"for one after all":         {"", []string{Native, "one=embedded"}, Embedded, Native, ""},
		"auto for one":              {"", []string{Native, "one=auto"}, Auto, Native, ""},
		"a URL is of its product":   {"", []string{url}, url, Auto, "one"},
		"a URL and its product":     {"", []string{"one=" + url}, url, Auto, "one"},
		"the environment":           {"one=native,embedded", nil, Native, Embedded, ""},
		"simulated":                 {"", []string{"simulated"}, Embedded, Embedded, ""},
		"simulated for a product":   {"", []string{"one=simulated"}, Embedded, Auto, ""},
		"simulated in the variable": {"one=native,simulated", nil, Native, Embedded, ""},
		"a flag hides the variable": {Native, []string{"one=embedded"}, Embedded, Auto, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(EnvChoice, c.env)
			cs, err := ParseChoices(two(), c.flags)
			if err != nil {
				t.Fatal(err)
			}
			if got := []string{choose("one", cs), choose("two", cs), Unused(cs, []string{"two"})}; !slices.Equal(got, []string{c.one, c.two, c.unused}) {
				t.Errorf("%q, want %q, %q and %q", got, c.one, c.two, c.unused)
			}
		})
	}
}

func TestParseChoicesRefuses(t *testing.T) {
	t.Parallel()
	for flag, want := range map[string]string{
		"nonsense":                          `no provider is named "nonsense"`,
		"one=nonsense":                      `no provider is named "nonsense"`,
		"three=native":                      `no provider is named "three=native"`,
		"third://user:secret@127.0.0.1":     "scheme third",
		"two=first://user:secret@127.0.0.1": "scheme first",
		"first://user:secret@127.0.0.1:x":   "",
	} {
		if _, err := ParseChoices(two(), []string{flag}); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v, want %q and no password", flag, err, want)
		}
	}
}

func TestNamingAProductDoesNotCancelARealBroker(t *testing.T) {
	for _, c := range []struct {
		env   string
		flags []string
		want  string
	}{
		{"", nil, Embedded},
		{"", []string{"one=auto"}, Embedded},
		{"", []string{Real, "one=auto"}, Real},
		{Native, []string{"one=auto"}, Native},
		{Native, []string{Simulated}, Embedded},
	} {
		t.Setenv(EnvChoice, c.env)
		cs, err := ParseChoices(two(), c.flags)
		if got := choose("one", PreferSimulated(two(), cs)); err != nil || got != c.want {
			t.Errorf("%+v: got %s, %v", c, got, err)
		}
	}
}
