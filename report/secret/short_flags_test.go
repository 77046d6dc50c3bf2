package secret

import (
	"slices"
	"strings"
	"testing"
)

func TestSecretsAfterShortFlags(t *testing.T) {
	for line, want := range map[string][]string{
		"python app.py -p made-up --verbose":     {"made-up"},
		"./orders -p=made-up":                    {"made-up"},
		"./orders -p 1234567":                    {"1234567"},
		"node app.js -p made-up":                 {"made-up"},
		"cargo run -p orders -- -p made-up":      {"made-up"},
		"mysql -uroot -pmade-up shop":            {"made-up"},
		"redis-cli -p 6380 -a made-up":           {"made-up"},
		"mkdir -p data && ./orders -p 'made up'": {"made up"},
		"./orders -p 8080":                       nil,
		"./orders -p 127.0.0.1:8080":             nil,
		"./orders -p ./plugins":                  nil,
		"./orders -p -v":                         nil,
		"./orders -publish a":                    nil,
		"python -m pytest -p no_cache":           nil,
	} {
		if got := afterShortFlags([]string{"sh", "-c", line}); !slices.Equal(got, want) {
			t.Errorf("the shell command %s has the secrets %q, want %q", line, got, want)
		}
		if got := afterShortFlags(strings.Fields(line)); !strings.Contains(line, "&&") && !slices.Equal(got, want) {
			t.Errorf("the arguments %s have the secrets %q, want %q", line, got, want)
		}
	}
}
