package report

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Test describes a whole `mqlab test`. Each run of its document has a finding.
type Test struct {
	Outcome     assert.Outcome `json:"outcome" jsonschema:"held: SAFE; violated: NOT SAFE; or inconclusive"`
	Summary     string         `json:"summary" jsonschema:"the verdict, with everything that limits it"`
	Command     []string       `json:"command"`
	Destination string         `json:"destination"`
	Request     string         `json:"request,omitempty"` // calls the program
	Events      []string       `json:"events,omitempty"`  // the probes for events
	Probe       string         `json:"probe"`
	MoreProbes  []string       `json:"moreProbes,omitempty" jsonschema:"the further probes of a test with several"`
	Baseline    string         `json:"baseline" jsonschema:"how the program works without a fault"`
	Started     time.Time      `json:"started"`
	Seconds     float64        `json:"seconds"`
	Starts      int            `json:"starts" jsonschema:"how often the program was started"`

	Name        string          `json:"name,omitempty" jsonschema:"from mqlab.yaml, or else the destination"`
	File        string          `json:"file,omitempty" jsonschema:"the file that defines the test or the program"`
	Line        int             `json:"line,omitempty"`
	Partial     bool            `json:"partial,omitempty" jsonschema:"something was left out, tolerated or not compared, so held means PASSED, not SAFE"`
	Dry         bool            `json:"dry,omitempty" jsonschema:"only the baseline run was asked for"`
	Meeting     bool            `json:"meeting,omitempty" jsonschema:"the test only swaps and races the messages of two kinds, each of which has its own test"`
	Hazards     []Hazard        `json:"hazards,omitempty" jsonschema:"the result for each event of production"`
	Conditions  []string        `json:"conditions,omitempty" jsonschema:"the hazards with failures that are only conditions"`
	Headline    string          `json:"headline,omitempty" jsonschema:"the summary without the verdict and its limits"`
	LastLine    string          `json:"lastLine,omitempty" jsonschema:"the last line of the text, with at most 100 characters"`
	Limits      []string        `json:"limits,omitempty" jsonschema:"the lines between the hazards and the last line"`
	Invocation  string          `json:"invocation,omitempty" jsonschema:"mqlab's command line"`
	Lab         string          `json:"lab,omitempty" jsonschema:"the text of a lab with the test's settings and all faults that struck"`
	Waited      float64         `json:"waited,omitempty" jsonschema:"seconds that mqlab waited for late work"`
	Notes       []string        `json:"notes,omitempty" jsonschema:"observations about the program and the set-up"`
	Guesses     []string        `json:"guesses,omitempty" jsonschema:"conclusions about the program that have shaped the faults and the waits, and may be wrong"`
	Path        []Point         `json:"path,omitempty" jsonschema:"the crash points of a single message, from its delivery to its ack"`
	Units       []units.Summary `json:"units,omitempty" jsonschema:"the work for a single message, as mqlab has understood it"`
	Background  []string        `json:"background,omitempty" jsonschema:"what the program does besides that work"`
	Footprint   []string        `json:"footprint,omitempty" jsonschema:"what a message leaves in the stores without a fault"`
	Compared    []string        `json:"compared,omitempty" jsonschema:"the tables, keys, files, events and probes on which SAFE or PASSED rests"`
	Table       history.Table   `json:"table,omitempty" jsonschema:"the evidence for each hazard at each step; an empty cell rules out SAFE"`
	Unfed       []string        `json:"unfed,omitempty" jsonschema:"the subscriptions that have got no message; each rules out SAFE until it is excluded"`
	Undone      bool            `json:"undone,omitempty" jsonschema:"the life cycle leaves nothing, so a further test ends before its last message"`
	Logs        []string        `json:"logs,omitempty" jsonschema:"the files that get lines for the messages and are named like logs; each rules out SAFE until it is ignored"`
	Scope       []string        `json:"scope,omitempty" jsonschema:"for SAFE and PASSED: what the verdict is about, and what no test tries"`
	Masks       []string        `json:"masks,omitempty" jsonschema:"what differs between two runs without a fault, and how it is compared"`
	Changes     []string        `json:"changes,omitempty" jsonschema:"the places that a message changes"`
	Skipped     float64         `json:"skipped,omitempty" jsonschema:"the seconds of waited that were skipped"`
	RequireSafe bool            `json:"requireSafe,omitempty" jsonschema:"set by --require-safe, so PASSED has the exit code 4"`
	Waivers     []string        `json:"waivers,omitempty" jsonschema:"for PASSED: the omissions that no flag has accepted, each as --waive takes it; with any, the exit code is 4"`
	Part        *Part           `json:"part,omitempty" jsonschema:"set by --split"`
}

// NoVerdict begins the summary of a test whose outcome is Failed.
const NoVerdict = "NO VERDICT: "

// Verdict returns the last line. The report of an earlier release has only the summary.
func (t *Test) Verdict() string { return cmp.Or(t.LastLine, t.Summary) }

// Work returns the path of a message, the background and the footprint as lines of text.
func (t *Test) Work() []string {
	lines := units.Lines(t.Units, t.Background)
	if t.Footprint != nil {
		lines = append(lines, "each message leaves: "+strings.Join(t.Footprint, ", "))
	}
	if t.Changes != nil {
		lines = append(lines, "a message changes: "+strings.Join(t.Changes, ", "))
	}
	for _, mask := range t.Masks {
		lines = append(lines, "masked: "+mask)
	}
	return lines
}

// Hazard sums up the faults that stand for an event of production.
type Hazard struct {
	ID     string `json:"id"`
	Status Status `json:"status" jsonschema:"ok, failed, condition, inconclusive, partly tried, not tried, or not applicable"`
	Text   string `json:"text" jsonschema:"the hazard's line of the text"`
	Tried  int    `json:"tried" jsonschema:"how many of its faults have struck"`
}

// Status is the result of a hazard.
type Status string

// The results of a hazard.
const (
	StatusOK            Status = "ok"
	StatusFailed        Status = "failed"
	StatusCondition     Status = "condition"
	StatusInconclusive  Status = "inconclusive"
	StatusPartlyTried   Status = "partly tried"
	StatusNotTried      Status = "not tried"
	StatusNotApplicable Status = "not applicable"
)

// Passing returns the verdict of a test in which no failure counts.
func Passing(partial bool) string {
	if partial {
		return "PASSED"
	}
	return "SAFE"
}

// Point is a place where the program can crash while it handles a message.
type Point struct {
	Name string `json:"name"`
	Run  int    `json:"run,omitempty" jsonschema:"the index in runs of the crash at this point; absent if no crash was tried"`
}

// Result returns the table cell for the finding of run i.
func (d *Document) Result(i int) string {
	f := d.Runs[i].Report.Finding
	if i == 0 && f.Outcome == evidence.Once {
		return fmt.Sprintf("%d of %[1]d messages handled once; %s", len(f.Messages), d.Test.Baseline)
	}
	return f.String()
}

// TestFile is the document of a test, in the folder that holds the test's run folders.
const TestFile = "test.json"

// LoadTest reads the document of a test.
func LoadTest(dir string) (*Document, error) {
	path, d := filepath.Join(dir, TestFile), &Document{}
	f, err := textfile.Read(path, textfile.Large)
	if err == nil {
		err = json.Unmarshal(f.Data, d)
	}
	if err == nil {
		err = d.checkTest()
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return d, nil
}

func (d *Document) checkTest() error {
	switch {
	case d.Schema != 1:
		return fmt.Errorf("schema %d, this mqlab reads 1", d.Schema)
	case d.Test == nil, len(d.Runs) == 0:
		return errors.New(`"test" or "runs" is missing`)
	case slices.ContainsFunc(d.Runs, func(r Run) bool { return r.Report == nil || r.Report.Finding == nil }):
		return errors.New(`an entry of "runs" has no finding`)
	case slices.ContainsFunc(d.Test.Path, func(p Point) bool { return p.Run < 0 || p.Run >= len(d.Runs) }):
		return errors.New(`"path" refers to a run that does not exist`)
	}
	return nil
}
