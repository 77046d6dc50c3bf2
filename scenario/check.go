package scenario

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// maxSteps limits a scenario. Plan stores sets of steps in 64 bits.
const maxSteps = 64

// MaxDeliveries limits how often a process may receive the same message.
const MaxDeliveries = 1000

// maxName limits names that become file names, in bytes.
const maxName = 64

// File names in a run folder: the report, and the suffix of each step's log.
const (
	ReportFile = "assert.out.txt"
	OutSuffix  = ".out.txt"
)

var kebab = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)

// Check validates the scenario against its broker and finds unknown names, faults that cannot
// strike and waits that cannot end. The error joins all mistakes, each with its position.
func (l *Lab) Check(d brokers.Driver) error {
	c := &checker{
		Mistakes: source.Mistakes{File: l.File},
		lab:      l,
		driver:   d,
		sc:       &l.Scenario,
		plan:     l.Scenario.Plan(),
	}
	c.scenario()
	if c.sc.Test != nil {
		c.test(c.sc.Test)
	}
	names := map[string]bool{}
	for i, s := range c.sc.Steps {
		at := fmt.Sprintf("$.steps[%d]", i)
		c.refuse(names[s.Name], at+".name", "a second step is named %q", s.Name)
		names[s.Name] = true
		c.step(at, i, s)
	}
	return c.Err()
}

type checker struct {
	source.Mistakes
	lab    *Lab
	driver brokers.Driver
	sc     *Scenario
	plan   Plan
}

// fail records a mistake at a path like $.steps[2].halt.at.
func (c *checker) fail(path, format string, a ...any) {
	c.At(c.lab.root.Find(path).Place, format, a...)
}

// refuse records a mistake if wrong is true.
func (c *checker) refuse(wrong bool, path, format string, a ...any) {
	if wrong {
		c.fail(path, format, a...)
	}
}

// oneOf rejects a non-empty word that is not in known.
func (c *checker) oneOf(path, what, word string, known []string) {
	if word != "" {
		c.OneOf(c.lab.root.Find(path).Place, what, word, known)
	}
}

func (c *checker) scenario() {
	c.refuse(strings.TrimSpace(c.sc.Summary) == "",
		"$.summary", "summary is missing: describe the lab in a single line")
	wrongProduct := c.lab.Product != c.driver.Name() || c.sc.Product != "" && c.sc.Product != c.lab.Product
	c.refuse(wrongProduct,
		"$.product", "the lab is in the folder of %s, not of %s", c.lab.Product, cmp.Or(c.sc.Product, c.driver.Name()))
	if !c.sc.OnlyRequests() && !c.sc.Jobs() {
		c.destination(c.sc.Destination)
	}
	for i, r := range c.sc.Requires {
		c.oneOf(fmt.Sprintf("$.requires[%d]", i), "capability", string(r), texts(brokers.Capabilities()))
	}
	c.refuse(len(c.sc.Steps) == 0 && c.sc.Test == nil, "$.steps", "a scenario needs at least one step")
	c.generatedMessages()
	c.refuse(len(c.sc.Steps) > maxSteps, "$.steps",
		"the scenario has %d steps; the limit is %d", len(c.sc.Steps), maxSteps)
	c.consumer("$", c.sc.Consumer)
	c.sink(c.sc.Sink)
	c.oneOf("$.business-key", "kind of business key", c.sc.BusinessKey, []string{UniqueKey})
	hasSetup := slices.ContainsFunc(c.sc.Steps, func(s Step) bool { return s.RoleName() == RoleSetup })
	c.refuse(c.sc.BusinessKey != "" && !hasSetup, "$.business-key", "business-key requires a setup step")
	c.oneOf("$.database", "database for rows", c.sc.Database, []string{SQLite, Postgres})
	c.producer("$", c.sc.Producer)
}

// generatedMessages checks the keys that describe generated messages.
func (c *checker) generatedMessages() {
	sc := c.sc
	generates := sc.template() != ""
	c.refuse(sc.Message != "" && sc.Send != "", "$.send", "`message` cannot be combined with `send`")
	_, err := base64.StdEncoding.DecodeString(sc.Message)
	isBase64 := err == nil && sc.Message != ""
	c.refuse(sc.Base64 && !isBase64, "$.base64", "base64 requires a `message` in Base64")
	if generates {
		lacks := "the message has no %s in its body, key or headers"
		switch {
		case sc.Request() != "":
			lacks = "the request has no %s"
		case sc.Jobs():
			lacks = "the command of send has no %s"
		}
		c.refuse(!HasPlaceholder(sc.Templates()) && sc.Supply() == 0,
			"$.message", lacks+", so mqlab cannot tell the messages apart", Placeholder)
		c.refuse(len(sc.Messages) != sc.count(), "$.messages", "generated messages cannot be combined with fixtures")
	}
	validCount := sc.Count == 0 || generates && between(sc.Count, 1, maxGenerated)
	c.refuse(!validCount, "$.count", "count requires `message` or `send` and must be between 1 and %d", maxGenerated)
	c.seed(sc.Seed)
	hasMetadata := sc.Key != "" || sc.Headers != nil
	c.refuse(hasMetadata && sc.Message+sc.Request() == "", "$.message", "key and headers require `message`")
	for i, h := range sc.Headers {
		c.refuse(!isAssignment(h), fmt.Sprintf("$.headers[%d]", i), "a header must be NAME=TEXT on a single line")
	}
}

// between reports whether low <= v <= high.
func between[T cmp.Ordered](v, low, high T) bool {
	return low <= v && v <= high
}

// isAssignment reports whether s is NAME=VALUE without control characters.
func isAssignment(s string) bool {
	hasName := strings.Index(s, "=") > 0
	return hasName && s == source.Printable(s, ' ')
}

// sink rejects an unused sink, and fault settings without a fault.
func (c *checker) sink(s SinkPlan) {
	c.refuse(s != (SinkPlan{}) && !c.sc.Affects(), "$.sink", "no consumer's design calls the sink")
	c.oneOf("$.sink.answer", "sink answer", s.Answer, SinkAnswers())
	c.message("$.sink.message", s.Message)
	lacksAnswer := s.Answer == "" && (s.Message != "" || s.Times != 0)
	c.refuse(lacksAnswer, "$.sink", "message and times require answer")
	c.times("$.sink.times", s.Times)
}

// times checks the optional repeat count of a fault.
func (c *checker) times(at string, n int) {
	c.refuse(!between(n, 0, MaxDeliveries-1), at, "times must be between 1 and %d, not %d", MaxDeliveries-1, n)
}

func several(is ...bool) bool {
	n := 0
	for _, b := range is {
		if b {
			n++
		}
	}
	return n > 1
}
