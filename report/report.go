// Package report writes results as JSON, JUnit XML, SARIF and GitHub annotations, and
// prints the table of `mqlab test`.
package report

import (
	"encoding/json"
	"fmt"
	"io"
	"path"
	"reflect"
	"slices"

	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// Document holds all results of a command.
type Document struct {
	Schema   int        `json:"schema" jsonschema:"version of the report format"`
	Version  string     `json:"mqlab" jsonschema:"version of mqlab"`
	Exit     int        `json:"exit" jsonschema:"mqlab's exit code"`
	Unstable []Unstable `json:"unstable,omitempty" jsonschema:"labs whose verdicts differ from round to round"`
	Test     *Test      `json:"test,omitempty" jsonschema:"set by mqlab test"`
	Tests    []Test     `json:"tests,omitempty" jsonschema:"instead of test: the tests of a mqlab.yaml, or one for each kind of message"`
	LastLine string     `json:"lastLine,omitempty" jsonschema:"the common verdict of several kinds of message"`
	Shard    Shard      `json:"shard,omitzero" jsonschema:"set by --shard"`
	Runs     []Run      `json:"runs"`
	File     string     `json:"-"` // from which the document was read
	Above    []Defect   `json:"-"` // that were printed on the same terminal while the test was running
}

// Run is the result of running a lab once, or the reason why the lab did not run.
type Run struct {
	Lab     string         `json:"lab,omitempty" jsonschema:"BROKER/NAME"`
	Test    string         `json:"test,omitempty" jsonschema:"the name of the test that the fault belongs to"`
	Round   int            `json:"round,omitempty" jsonschema:"number of the repetition, starting at 1"`
	Changed string         `json:"changed,omitempty" jsonschema:"flags that modified the lab, such as --design ack-first"`
	Outcome assert.Outcome `json:"outcome" jsonschema:"held, violated, inconclusive, skipped, or error: no verdict"`
	Exit    int            `json:"exit" jsonschema:"the exit code of this run alone"`
	Skip    string         `json:"skip,omitempty" jsonschema:"why the run was skipped"`
	Error   string         `json:"error,omitempty" jsonschema:"why there is no verdict"`
	Seconds float64        `json:"seconds,omitempty"`
	Dir     string         `json:"dir,omitempty" jsonschema:"the folder with the evidence"`
	Client  string         `json:"client,omitempty" jsonschema:"the client library with its version"`
	Broker  brokers.Origin `json:"broker,omitzero"`
	Report  *assert.Report `json:"report,omitempty"`
	Story   *Story         `json:"story,omitempty" jsonschema:"for a fault that shows a defect: what has happened, and where"`
}

// Failed is the outcome of a run without a verdict.
const Failed assert.Outcome = "error"

// Unstable is a lab whose verdicts differ.
type Unstable struct {
	Lab          string `json:"lab"`
	Held         int    `json:"held"`
	Violated     int    `json:"violated"`
	Inconclusive int    `json:"inconclusive"`
}

func (u Unstable) String() string {
	return fmt.Sprintf("%d passed, %d failed, %d inconclusive", u.Held, u.Violated, u.Inconclusive)
}

// New returns a document for the runs and detects unstable labs.
func New(version string, exit int, runs []Run) *Document {
	d := &Document{Schema: 1, Version: version, Exit: exit, Runs: runs}
	for _, l := range d.labs() {
		n := map[assert.Outcome]int{}
		for _, r := range l.runs {
			if r.Report != nil && r.Outcome != Failed {
				n[r.Outcome]++
			}
		}
		if len(n) > 1 {
			d.Unstable = append(d.Unstable, Unstable{l.name, n[assert.Held], n[assert.Violated], n[assert.Inconclusive]})
		}
	}
	return d
}

// wholeCommand is the name of the only run of a Failure.
const wholeCommand = "mqlab"

// Failure returns the document of a command that has ended before any verdict.
func Failure(version string, exit int, why string) *Document {
	return New(version, exit, []Run{{Lab: wholeCommand, Outcome: Failed, Exit: exit, Error: why}})
}

func (d *Document) isFailure() bool { return len(d.Runs) == 1 && d.Runs[0].Lab == wholeCommand }

// lab groups the runs of a lab.
type lab struct {
	name string
	runs []*Run
}

// labs groups the runs by lab, in order of first appearance.
func (d *Document) labs() []*lab {
	var list []*lab
	known := map[string]*lab{}
	for i := range d.Runs {
		r := &d.Runs[i]
		name := r.name()
		if known[name] == nil {
			known[name] = &lab{name: name}
			list = append(list, known[name])
		}
		known[name].runs = append(known[name].runs, r)
	}
	return list
}

// name returns the lab's name with the name of its test, or the folder's path if the folder was unreadable.
func (r *Run) name() string {
	if r.Lab == "" {
		return r.Dir
	}
	product, name := path.Split(r.Lab)
	return path.Join(product, r.Test, name)
}

func (d *Document) unstable(lab string) string {
	for _, u := range d.Unstable {
		if u.Lab == lab {
			return u.String()
		}
	}
	return ""
}

// JSON writes the document.
func (d *Document) JSON(w io.Writer) error { return Print(w, d) }

// Print writes v as JSON, with control characters escaped.
func Print(w io.Writer, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	_, err = io.WriteString(w, visible(string(b))+"\n")
	return err
}

func visible(s string) string { return source.Visible(s) }

// Schema returns the JSON Schema of Document.
func Schema() ([]byte, error) {
	s, err := jsonschema.For[Document](&jsonschema.ForOptions{TypeSchemas: map[reflect.Type]*jsonschema.Schema{reflect.TypeFor[brokers.Address](): {Type: "string"}}})
	if err != nil {
		return nil, fmt.Errorf("derive the schema of a report: %w", err)
	}
	dropNull(s)
	return json.MarshalIndent(s, "", "  ")
}

// dropNull removes null from the allowed types, because empty lists and numbers are omitted.
func dropNull(s *jsonschema.Schema) {
	if s == nil {
		return
	}
	if i := slices.Index(s.Types, "null"); i >= 0 && len(s.Types) == 2 {
		s.Type, s.Types = s.Types[1-i], nil
	}
	for _, p := range s.Properties {
		dropNull(p)
	}
	dropNull(s.Items)
}
