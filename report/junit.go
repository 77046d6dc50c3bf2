package report

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
)

// The commonly supported elements of JUnit XML.
type (
	suites struct {
		XMLName xml.Name `xml:"testsuites"`
		Name    string   `xml:"name,attr"`
		counts
		Suites []suite `xml:"testsuite"`
	}
	suite struct {
		Name string `xml:"name,attr"`
		counts
		Properties []property `xml:"properties>property"`
		Cases      []testCase `xml:"testcase"`
	}
	counts struct {
		Tests    int    `xml:"tests,attr"`
		Failures int    `xml:"failures,attr"`
		Errors   int    `xml:"errors,attr"`
		Skipped  int    `xml:"skipped,attr"`
		Time     string `xml:"time,attr"`
	}
	property struct {
		Name  string `xml:"name,attr"`
		Value string `xml:"value,attr"`
	}
	testCase struct {
		Name    string `xml:"name,attr"`
		Class   string `xml:"classname,attr"`
		File    string `xml:"file,attr,omitempty"`
		Line    int    `xml:"line,attr,omitempty"`
		Time    string `xml:"time,attr"`
		Failure *why   `xml:"failure"`
		Error   *why   `xml:"error"`
		Skipped *why   `xml:"skipped"`
	}
	why struct {
		Message string `xml:"message,attr"`
		Type    string `xml:"type,attr,omitempty"`
		Text    string `xml:",cdata"`
	}
)

// JUnit writes a suite per run and a test case per assertion. A violated assertion becomes a
// failure, and an inconclusive assertion becomes an error.
func (d *Document) JUnit(w io.Writer) error {
	all := suites{Name: "mqlab"}
	seconds := 0.0
	rounds := map[string]int{}
	for i := range d.Runs {
		rounds[d.Runs[i].name()]++
	}
	for i := range d.Runs {
		all.Suites = append(all.Suites, d.suite(&d.Runs[i], rounds[d.Runs[i].name()] > 1))
		seconds += d.Runs[i].Seconds
	}
	for _, t := range d.tests() {
		if t.Objection() != nil {
			all.Suites = append(all.Suites, objectionTo(t))
		}
	}
	for _, s := range all.Suites {
		all.Tests, all.Failures = all.Tests+s.Tests, all.Failures+s.Failures
		all.Errors, all.Skipped = all.Errors+s.Errors, all.Skipped+s.Skipped
	}
	all.Time = inSeconds(seconds)
	if _, err := io.WriteString(w, xml.Header); err != nil {
		return err
	}
	e := xml.NewEncoder(w)
	e.Indent("", "  ")
	if err := e.Encode(all); err != nil {
		return fmt.Errorf("write the JUnit report: %w", err)
	}
	_, err := io.WriteString(w, "\n")
	return err
}

// objectionTo returns the suite of a test whose PASSED fails the job, although none of its faults has failed.
func objectionTo(t Test) suite {
	s := suite{Name: visible(t.Name), counts: counts{Time: inSeconds(0)}}
	s.add(testCase{Name: "verdict", File: visible(t.File), Line: t.Line,
		Error: &why{visible(t.Verdict()), string(assert.Inconclusive), visible(t.explained())}})
	return s
}

func inSeconds(s float64) string { return fmt.Sprintf("%.3f", s) }

// suite converts a run. The name includes the round only if the lab ran several times, so that
// the name does not depend on which other labs ran.
func (d *Document) suite(r *Run, several bool) suite {
	s := suite{Name: visible(r.name()), counts: counts{Time: inSeconds(r.Seconds)}}
	if several && r.Round > 0 {
		s.Name += fmt.Sprintf(" #%d", r.Round)
	}
	for _, p := range []property{{"provider", r.Broker.Provider}, {"broker", r.Broker.String()}, {"client", r.Client}, {"mqlab", d.Version}, {"changed", r.Changed},
		{"evidence", r.Dir}, {"unstable", d.unstable(r.name())}} {
		if p.Value = visible(p.Value); p.Value != "" {
			s.Properties = append(s.Properties, p)
		}
	}
	if r.Report == nil {
		c := testCase{Name: "run"}
		if r.Skip != "" {
			c.Skipped = &why{Message: visible(r.Skip)}
		} else {
			c.Error = &why{visible(r.Error), "environment", visible(r.Error)}
		}
		s.add(c)
		return s
	}
	if f := r.Report.Finding; f != nil {
		s.Properties = append(s.Properties, property{"fault", visible(f.Fault)}, property{"finding", visible(f.String())})
		for _, p := range []property{{"hazard", f.Hazard}, {"condition", f.Condition}} {
			if p.Value = visible(p.Value); p.Value != "" {
				s.Properties = append(s.Properties, p)
			}
		}
	}
	for _, res := range r.Report.Results {
		c := caseOf(res)
		if r.Report.Finding != nil && c.Failure != nil {
			c.Failure.Text += "\n" + visible(strings.Join(r.Report.Plain, "\n"))
		}
		c.File = visible(r.Report.File)
		s.add(c.located(r.Story))
	}
	s.Properties = append(s.Properties, r.places()...)
	return s
}

// located adds the user's lines to a failure. Its file stays the lab, which scripts use to repeat the fault.
func (c testCase) located(story *Story) testCase {
	if c.Failure != nil && story != nil && (story.Place != nil || story.Comparison != nil) {
		c.Failure.Text += "\n" + visible(strings.Join(slices.Concat(story.stepsFor(Unlimited), story.codeFor(Unlimited), story.diffFor(Unlimited)), "\n"))
	}
	return c
}

func (r *Run) places() []property {
	if r.Story == nil || r.Story.Place == nil {
		return nil
	}
	return []property{{"place", visible(r.Story.Place.String())}}
}

func caseOf(res assert.Result) testCase {
	c := testCase{Name: visible(res.Name), Line: res.Line}
	text := visible(strings.TrimSpace(res.String()))
	switch res.Outcome {
	case assert.Held:
	case assert.Violated:
		c.Failure = &why{visible(res.Difference()), string(res.Outcome), text}
	case assert.Skipped:
		c.Skipped = &why{Message: visible(res.Reason)}
	default:
		c.Error = &why{visible(res.Reason), string(res.Outcome), text}
	}
	return c
}

// add appends and counts a test case. The suite's name serves as class name to keep rounds apart.
func (s *suite) add(c testCase) {
	c.Class, c.Time = s.Name, inSeconds(0)
	s.Tests++
	switch {
	case c.Failure != nil:
		s.Failures++
	case c.Error != nil:
		s.Errors++
	case c.Skipped != nil:
		s.Skipped++
	}
	s.Cases = append(s.Cases, c)
}
