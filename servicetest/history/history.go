// Package history describes everything that a `mqlab test` has observed, as values. The engine
// writes a history, and the verdict, the blame and the reports read nothing else.
package history

import (
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// History is the evidence of a test.
type History struct {
	Schema   int       `json:"schema"`
	Setup    Setup     `json:"setup"`
	Profile  Profile   `json:"profile"`
	Course   Course    `json:"course"`
	Trials   []Trial   `json:"trials"` // the baseline run comes first
	Messages []Message `json:"messages,omitempty"`
	State    State     `json:"state,omitzero"`
	// Table is nil unless the test has planned its own faults, and has come to its end.
	Table Table `json:"table,omitempty"`
	// Path lists the crash points of a single message in the program's order.
	Path []Point `json:"path,omitempty"`
	// Sites holds the source lines of Profile.One, as far as they are known.
	Sites []Site `json:"sites,omitempty"`
	// FirstSites is the same for Profile.First.
	FirstSites []Site `json:"firstSites,omitempty"`
	// Libraries names the libraries on the stacks of those lines, for an advice that names a setting.
	Libraries []string `json:"libraries,omitempty"`
	// NoLines says why there are no sites, although a finding needs them.
	NoLines string `json:"noLines,omitempty"`
	// Waits divides the time that the engine has waited by its reasons, the longest first.
	Waits []Wait `json:"waits,omitempty"`
	// Folders names the run folder of each finding, as of the test.
	Folders []Word `json:"folders,omitempty"`
}

// Setup is the test as the user has described it.
type Setup struct {
	Name       string         `json:"name,omitempty"`
	File       string         `json:"file,omitempty"` // defines the test or the program
	Line       int            `json:"line,omitempty"`
	Invocation string         `json:"invocation,omitempty"`
	Lab        LabText        `json:"lab,omitempty"`
	Version    string         `json:"mqlab,omitempty"`
	Client     string         `json:"client,omitempty"`
	Broker     brokers.Origin `json:"broker,omitzero"`
	Probes     []Probe        `json:"probes,omitempty"` // count on top of the comparison
	Choice     Choice         `json:"choice,omitzero"`
	// Untested names what the samples call for, and what no test of their kinds covers.
	Untested []string `json:"untested,omitempty"`
	// Emulated says why the program runs in an emulator, where the tracer may miss writes.
	Emulated string `json:"emulated,omitempty"`
	// ByCommand is set if the user's command sends the messages.
	ByCommand bool `json:"byCommand,omitempty"`
	// Lines allows the extra run that finds the source lines.
	Lines bool `json:"lines,omitempty"`
	// Replay is set if the faults come from a lab. Such a test does not claim to be complete.
	Replay bool `json:"replay,omitempty"`
}

// LabText is a lab with the test's settings. The secret filter passes over
// this type, so hide the secrets of a scenario before you encode it.
type LabText string

// Probe names a probe of the test.
type Probe struct {
	Kind scenario.ProbeKind `json:"kind"`
	Text string             `json:"text"`
	// Events is set if the probe lists events, which may repeat.
	Events bool `json:"events,omitempty"`
	// Indirect is set if the probe reads a place that the program does not write itself.
	Indirect bool `json:"indirect,omitempty"`
}

// CountsEvents reports whether the program's published messages are its work.
func (s *Setup) CountsEvents() bool {
	return slices.ContainsFunc(s.Probes, func(p Probe) bool { return p.Kind == scenario.ProbeSent })
}

// Stage says how far a test has come.
type Stage string

// The stages of a test.
const (
	Baseline Stage = "baseline" // no fault has begun
	Faults   Stage = "faults"   // an obstacle has ended the faults
	Complete Stage = "complete"
)

// Course holds the facts about the test as a whole.
type Course struct {
	Stage   Stage     `json:"stage"`
	Started time.Time `json:"started,omitzero"`
	Ended   time.Time `json:"ended,omitzero"`
	// Interrupted is set if a signal or the budget has ended the test before its verdict.
	Interrupted bool `json:"interrupted,omitempty"`
	// OverBudget is set if it was the budget.
	OverBudget bool `json:"overBudget,omitempty"`
	// Shortened is set if the budget has left no time for a fault, or for a measurement from which faults are planned.
	Shortened bool `json:"shortened,omitempty"`
	// Obstacle is the text of the Obstacle that has ended the test.
	Obstacle string        `json:"obstacle,omitempty"`
	Starts   int           `json:"starts,omitempty"`  // of the program
	Waited   time.Duration `json:"waited,omitempty"`  // for late work, in the last look
	Stuck    bool          `json:"stuck,omitempty"`   // the program has not recovered by the end
	Skipped  int           `json:"skipped,omitempty"` // crash points beyond the limit of the search
	Others   int           `json:"others,omitempty"`  // deliveries of messages that the test has not sent
	// Spent says where the time of the test has gone.
	Spent Spent `json:"spent,omitzero"`
	// Horizon is that of the last look.
	Horizon Horizon `json:"horizon,omitzero"`
	// CommitWait is how long the baseline run waits for the program's first commit.
	CommitWait time.Duration `json:"commitWait,omitempty"`
	// Unconnected is set if the program has run and never connected to the proxy.
	Unconnected bool `json:"unconnected,omitempty"`
	// Foreign lists the ports of other brokers, to which mqlab has refused the program's connections.
	Foreign []uint16 `json:"foreign,omitempty"`
	// Refused lists the servers that the worker of a job queue, or its sender, was not allowed to reach.
	Refused []string      `json:"refused,omitempty"`
	Ahead   time.Duration `json:"ahead,omitempty"` // the skipped time
	// Remark is a mistake in the set-up of the program's client that the proxy has seen.
	Remark string `json:"remark,omitempty"`
	// Forecast is set after a dry run.
	Forecast *Forecast `json:"forecast,omitempty"`
	// Supplied lists the exchanges, queues and topics that were missing, and that mqlab has created unasked.
	Supplied []string `json:"supplied,omitempty"`
	// Subscriptions is empty in the history of an earlier release.
	Subscriptions Subscriptions `json:"subscriptions,omitempty"`
	// Averted names the change before which mqlab has put the program back on the real clock.
	Averted string `json:"averted,omitempty"`
}

// Subscriptions says for each queue or topic of the program whether it has got a message.
type Subscriptions map[string]bool

// InGroup names the subscription of a further group to the tested topic.
func InGroup(topic, group string) string { return topic + "/" + group }

// Unfed returns the subscriptions that have got no message: those that the user has not excluded, and the others.
func (h *History) Unfed() (open, excluded []string) {
	for _, name := range slices.Sorted(maps.Keys(h.Course.Subscriptions)) {
		switch {
		case h.Course.Subscriptions[name]:
		case scenario.MatchesAny(h.Setup.Choice.Exclude, name):
			excluded = append(excluded, name)
		default:
			open = append(open, name)
		}
	}
	return open, excluded
}

// Spent divides the real time of a test.
type Spent struct {
	Starts time.Duration `json:"starts"` // until an instance is ready for messages
	Work   time.Duration `json:"work"`   // the program handles messages
	Waits  time.Duration `json:"waits"`  // for timers, for silence and for shutdowns
	Looks  time.Duration `json:"looks"`  // mqlab reads the probes and the stores
}

// Wait sums up the waits with one reason.
type Wait struct {
	For     Word          `json:"for"`  // completes "waiting for"
	Took    time.Duration `json:"took"` // in real time
	Skips   int           `json:"skips,omitempty"`
	Skipped time.Duration `json:"skipped,omitempty"`
	// Idle is the part of Took that was spent in long pauses, in which the program was at rest and no time skipped.
	Idle time.Duration `json:"idle,omitempty"`
	// WhyIdle says why no time could skip in them, if there is a reason.
	WhyIdle string `json:"whyIdle,omitempty"`
}

// Averted explains Course.Averted to the user.
func Averted(change string) string {
	return "with the program's clock ahead, " + change + " could have destroyed or acted on data from before the test. " +
		"mqlab stopped the program first, and goes on in real time. If the stores exist only for the test, add --disposable"
}

// Obstacle is an error of the set-up or of the program that leaves the test without a verdict.
type Obstacle struct{ Err error }

func (o Obstacle) Error() string { return o.Err.Error() }

// Point is a place where the program can crash while it handles a message.
type Point struct {
	Name  string `json:"name"`
	Trial int    `json:"trial,omitempty"` // the crash at this point; 0 if no crash was tried
}

// Struck returns the indexes of the trials whose faults have struck.
func (h *History) Struck() (trials []int) {
	for i := range h.Trials {
		if h.Trials[i].Struck() {
			trials = append(trials, i)
		}
	}
	return trials
}

// FaultsOf returns the faults of some trials.
func (h *History) FaultsOf(trials []int) (faults []scenario.Injection) {
	for _, i := range trials {
		faults = append(faults, h.Trials[i].Fault)
	}
	return faults
}

// BySimplicity returns the indexes of the trials whose faults have struck, the easiest to follow first.
func (h *History) BySimplicity() []int {
	trials := h.Struck()
	slices.SortStableFunc(trials, func(a, b int) int { return h.Trials[a].Intricacy() - h.Trials[b].Intricacy() })
	return trials
}

// SimplestFailure returns the index of the simplest fault whose failure counts, or -1.
func (h *History) SimplestFailure(findings []evidence.Finding) int {
	for _, i := range h.BySimplicity() {
		if findings[i].Fails() {
			return i
		}
	}
	return -1
}

// Exposing returns the index of the trial behind a finding, or -1 if the finding has no trial.
func (h *History) Exposing(findings []evidence.Finding, i int) int {
	if i < len(h.Trials) {
		return i
	}
	return slices.IndexFunc(h.Trials, func(t Trial) bool { return t.Struck() && t.Fault.Name == findings[i].ExposedBy })
}
