package scenario

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario/source"
)

const tiny = "summary: s\ndestination: {queue: q}\nsteps: [{name: setup}]\n"

func userCatalogue(t *testing.T) *Catalogue {
	return catalogueOf(t, map[string]string{
		"labs/rabbitmq/consumer-crash.yaml": tiny, "expected/rabbitmq/consumer-crash.yaml": "x: 1\n",
		"labs/rabbitmq/basic.yaml": tiny, "expected/rabbitmq/basic.yaml": "x: 1\n",
		"labs/kafka/basic.yaml": tiny, "expected/kafka/basic.yaml": "x: 1\n",
		"labs/kafka/alone.yaml":    tiny,
		"labs/rabbitmq/README.md":  "not a lab",
		"labs/rabbitmq/x/y.yaml":   tiny,
		"messages/order-1001.json": `{"messageId":"mine","aggregateId":"order-1001"}`,
		"messages/mine.json":       `{"messageId":"m","aggregateId":"a"}`,
		"messages/broken.json":     `{"messageId":`,
		"messages/empty.json":      `{}`,
	})
}

func TestCatalogueMatch(t *testing.T) {
	t.Parallel()
	c := userCatalogue(t)
	tests := map[string]struct {
		globs []string
		want  []string
		err   string
	}{
		"one":                      {[]string{"rabbitmq/basic"}, []string{"rabbitmq/basic"}, ""},
		"one by its file":          {[]string{"rabbitmq/basic.yaml"}, []string{"rabbitmq/basic"}, ""},
		"a glob":                   {[]string{"*/basic"}, []string{"kafka/basic", "rabbitmq/basic"}, ""},
		"all":                      {[]string{"*/*"}, []string{"kafka/alone", "kafka/basic", "rabbitmq/basic", "rabbitmq/consumer-crash"}, ""},
		"each once":                {[]string{"rabbitmq/*", "*/basic"}, []string{"kafka/basic", "rabbitmq/basic", "rabbitmq/consumer-crash"}, ""},
		"a set":                    {[]string{"[kr]a*/b?sic"}, []string{"kafka/basic", "rabbitmq/basic"}, ""},
		"a typing mistake":         {[]string{"rabbitmq/consumr-crash"}, nil, `no lab matches "rabbitmq/consumr-crash"; did you mean "rabbitmq/consumer-crash"?`},
		"another broker":           {[]string{"nats/consumer-crash"}, nil, "; the lab exists as rabbitmq/consumer-crash"},
		"one of mqlab's own":       {[]string{"pulsar/consumer-crash"}, []string{"pulsar/consumer-crash"}, ""},
		"a glob of mqlab's own":    {[]string{"pulsar/*"}, nil, `no lab matches "pulsar/*"`},
		"the name alone":           {[]string{"basic"}, nil, "; the lab exists as kafka/basic, rabbitmq/basic"},
		"nothing near":             {[]string{"zzzzzzzz/zzzzzzzzzzzz"}, nil, "`mqlab list` shows them all"},
		"a file that is not there": {[]string{"mine.yaml"}, nil, `there is no file mine.yaml, and no lab matches "mine"`},
		"a glob of nothing":        {[]string{"rabbitmq/zz*"}, nil, `no lab matches "rabbitmq/zz*"`},
		"a glob that is broken":    {[]string{"rabbitmq/["}, nil, `lab pattern "rabbitmq/["`},
		"one of two is not there":  {[]string{"*/*", "nope"}, nil, `no lab matches "nope"`},
		"a folder that is nested":  {[]string{"rabbitmq/x/y"}, nil, "no lab matches"},
		"nothing at all was asked": {nil, nil, ""},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got, err := c.Match(tt.globs...)
			if tt.err != "" {
				if err == nil || !strings.Contains(err.Error(), tt.err) {
					t.Errorf("Match(%q): %v, want substring %q", tt.globs, err, tt.err)
				}
				return
			}
			if err != nil || !slices.Equal(got, tt.want) {
				t.Errorf("Match(%q) = %q, %v; want %q", tt.globs, got, err, tt.want)
			}
		})
	}
	empty := catalogueOf(t, map[string]string{"labs/.keep": "", "expected/.keep": ""})
	if _, err := empty.Match("a/b"); err == nil || !strings.Contains(err.Error(), "there are none") {
		t.Errorf("Match in an empty folder: %v", err)
	}
}

func TestCatalogueLoadErrors(t *testing.T) {
	t.Parallel()
	c := userCatalogue(t)
	for id, want := range map[string]string{
		"kafka/missing":     "read the scenario of kafka/missing",
		"basic":             `lab "basic": want BROKER/NAME`,
		"../secrets/x":      "want BROKER/NAME",
		"rabbitmq/../basic": "want BROKER/NAME",
		"/etc/passwd":       "want BROKER/NAME",
		"":                  "want BROKER/NAME",
	} {
		if _, err := c.Load(id); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Load(%q): %v, want substring %q", id, err, want)
		}
	}
	if l, err := c.Load("kafka/alone"); err != nil || l.Expected != (source.File{}) {
		t.Errorf("Load of a lab without an expected file: %v, %+v", err, l)
	}
}

func TestCatalogueFixtures(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ message, want string }{
		"a user's fixture":              {"mine", ""},
		"ours":                          {"order-1002", ""},
		"one that nobody has":           {"order-1009", `y.yaml:3:12: no fixture is named "order-1009"; did you mean "order-100`},
		"one that is not JSON":          {"broken", "broken.json:1:13: the fixture is not a message: invalid JSON: unexpected end of JSON input"},
		"one with an endless id":        {"endless", "messageId has 256 bytes, more than the 255 that a broker can carry"},
		"one without an id":             {"empty", "empty.json:1:1: the fixture is not a message: read envelope: messageId and aggregateId must not be empty"},
		"one outside the folder":        {"../labs/rabbitmq/y", `y.yaml:3:12: no fixture is named "../labs/rabbitmq/y"`},
		"an absolute one":               {"/etc/passwd", `no fixture is named "/etc/passwd"`},
		"an oversized fixture":          {"large", "y.yaml:3:12: read the fixture: large.json has 1048577 bytes; the limit is 1048576"},
		"one whose name has a surprise": {"'*'", `no fixture is named "*"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := catalogueOf(t, map[string]string{
				"labs/rabbitmq/y.yaml":     "summary: s\ndestination: {queue: q}\nmessages: [" + tt.message + "]\nsteps: [{name: producer}]\n",
				"expected/rabbitmq/y.yaml": "x: 1\n",
				"messages/mine.json":       `{"messageId":"m","aggregateId":"a"}`,
				"messages/broken.json":     `{"messageId":`,
				"messages/empty.json":      `{}`,
				"messages/endless.json":    `{"messageId":"` + strings.Repeat("m", 256) + `","aggregateId":"a"}`,
				"messages/large.json":      strings.Repeat(" ", 1<<20+1),
			})
			l, err := c.Load("rabbitmq/y")
			if tt.want == "" {
				if err != nil || l.Fixtures[tt.message].Envelope.MessageID == "" {
					t.Errorf("Load: %v", err)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("Load: %v, want substring %q", err, tt.want)
			}
		})
	}
}

// Devices and pipes are rejected unread, because they may never end.
func TestCatalogueOfNoFiles(t *testing.T) {
	t.Parallel()
	const lab, twin, fixture = "labs/rabbitmq/y.yaml", "expected/rabbitmq/y.yaml", "messages/mine.json"
	pipe := func(path string) error { return syscall.Mkfifo(path, 0o600) }
	for _, tt := range []struct {
		file, want string
		make       func(path string) error
	}{
		{lab, "labs: rabbitmq/y.yaml is not a regular file (p", pipe},
		{twin, "expected: rabbitmq/y.yaml is not a regular file (p", pipe},
		{fixture, "y.yaml:3:12: read the fixture: mine.json is not a regular file (p", pipe},
		{lab, "is not a regular file (D", func(path string) error { return os.Symlink("/dev/zero", path) }},
		{lab, "rabbitmq/y.yaml is a broken symlink", func(path string) error { return os.Symlink("nowhere", path) }},
		{lab, "rabbitmq/y.yaml has 10737418240 bytes; the limit is 1048576", func(path string) error {
			return errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 10<<30))
		}},
	} {
		dir := t.TempDir()
		for name, text := range map[string]string{lab: "summary: s\ndestination: {queue: q}\nmessages: [mine]\nsteps: [{name: producer}]\n", twin: "x: 1\n", fixture: "{}"} {
			path := filepath.Join(dir, name)
			err := os.MkdirAll(filepath.Dir(path), 0o755)
			if err == nil && name == tt.file {
				err = tt.make(path)
			} else if err == nil {
				err = os.WriteFile(path, []byte(text), 0o644)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		c, err := NewCatalogue(labs.Files(), os.DirFS("../expected"), testRegistry()).In(dir)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := c.Load("rabbitmq/y"); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v, want substring %q", tt.file, err, tt.want)
		}
	}
}

// A user's fixture overrides the built-in fixture of the same name. The other built-in fixtures
// stay available.
func TestCatalogueFixtureOrder(t *testing.T) {
	t.Parallel()
	c := userCatalogue(t)
	if b, err := c.fixture("order-1001"); err != nil || !strings.Contains(string(b), `"mine"`) {
		t.Errorf("order-1001 is %s, %v", b, err)
	}
	if b, err := c.fixture("order-1002"); err != nil || !strings.Contains(string(b), "order-1002") {
		t.Errorf("order-1002 is %s, %v", b, err)
	}
	names := c.FixtureNames()
	if !slices.IsSorted(names) || !slices.Contains(names, "mine") || !slices.Contains(names, "order-1003") || len(slices.Compact(slices.Clone(names))) != len(names) {
		t.Errorf("the fixtures are %q", names)
	}
}

func TestCatalogueInAFolderThatIsNone(t *testing.T) {
	t.Parallel()
	c := NewCatalogue(labs.Files(), os.DirFS("../expected"), testRegistry())
	dir := t.TempDir()
	if _, err := c.In(dir); err == nil || !strings.Contains(err.Error(), "there is no folder labs") {
		t.Errorf("In an empty folder: %v", err)
	}
}
