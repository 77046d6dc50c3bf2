package history

import (
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Trial is a fault with its evidence. The baseline run is a trial without a kind.
type Trial struct {
	Fault scenario.Injection `json:"fault"`
	Kind  fault.ID           `json:"kind,omitempty"`
	// Point is set for a crash of the search: the number of the following step, from 1.
	Point    int    `json:"point,omitempty"`
	NotTried string `json:"notTried,omitempty"` // the reason
	Where    string `json:"where,omitempty"`    // the moment at which the fault has struck
	After    string `json:"after,omitempty"`    // the instance's last change or ack before the strike
	// Before is the moment that the last strike has preceded; see Next.
	Before *moment.Moment `json:"before,omitempty"`
	// Sequel is set after a single error or a broken connection.
	Sequel Sequel `json:"sequel,omitempty"`
	// Covers names the faults that this fault stands for. A failure that is accepted for one of them stays accepted.
	Covers []string `json:"covers,omitempty"`
	// Peers names the crashes and the errors between the same two units. Only a test with accepted failures has them.
	Peers []string `json:"peers,omitempty"`
	// Blank describes the work that the program has made up for a truncated message.
	Blank string `json:"blank,omitempty"`
	// Stalled says how far the program's timers were moved while the moment of Where was held.
	Stalled time.Duration `json:"stalledFor,omitempty"`
	// Overtook is set if After happened while the moment of Where was held.
	Overtook bool   `json:"overtook,omitempty"`
	Again    string `json:"again,omitempty"`  // the moment of the second kill
	Missed   string `json:"missed,omitempty"` // why the fault has had no effect
	// KeptOut is set if the first instance has kept the second out. The text is the evidence.
	KeptOut string `json:"keptOut,omitempty"`
	// Outage is how long a server or the program was away. Outlasted is set if a request was still open by then.
	Outage    time.Duration `json:"outage,omitempty"`
	Outlasted bool          `json:"outlasted,omitempty"`
	// StartedInOutage is set if the program was restarted during an outage, and was still running at its end.
	StartedInOutage bool `json:"startedInOutage,omitempty"`
	// Retried is how long the program kept trying in an extended outage.
	Retried time.Duration `json:"retried,omitempty"`
	// Refusals counts the requests and connections that a lasting trouble has refused.
	Refusals int `json:"refusals,omitempty"`
	// Held is how long a slow handler was held before its message came again; 0 if the message stayed away.
	Held time.Duration `json:"held,omitempty"`
	// Overlapped is set if two running instances have both changed data.
	Overlapped bool   `json:"overlapped,omitempty"`
	Span       Span   `json:"span,omitzero"`
	Stall      *Stall `json:"stall,omitempty"`
	// Totals holds the differences that belong to no single message, and Breach describes an invariant that it has broken.
	Totals []Difference `json:"totals,omitempty"`
	Breach string       `json:"breach,omitempty"`
	// Unmarked counts the publishes that mention no message, by destination.
	Unmarked Events `json:"unmarked,omitempty"`
	// Redelivered lists the messages of earlier trials whose latest delivery came during this trial.
	Redelivered []string `json:"redelivered,omitempty"`
	// Shown holds the counts of each probe at the end. Order lists the messages by their first rows there, if that matters.
	Shown []Counts   `json:"shown,omitempty"`
	Order [][]string `json:"order,omitempty"`
	// Comparison is nil if the fault was not tried, or if the test has ended before its references.
	Comparison *Comparison `json:"comparison,omitempty"`
	Timeline   Timeline    `json:"timeline,omitzero"`
}

// The values of Trial.After for an ack and for an answer.
const (
	TheAck    = "the ack"
	TheAnswer = "the answer"
)

// The reasons for an untried fault that the judge and the reports treat specially.
const (
	LeftOutByOnly     = "left out by --only"
	LeftOutBySkip     = "left out by --skip"
	LeftOutBySplit    = "left out by --split"
	LeftOutByBudget   = "left out by --budget"
	LeftOutByFailFast = "left out by --fail-fast"
	Filtered          = "the members of the group subscribe with different filters, and have missed a message"
	AlreadyStuck      = "an earlier fault of this hazard has left the program stuck"
	NeedsMessages     = "needs more messages; put {n} into the message's ID, name that ID with --replace, or give --sample more of them"
	EndedEarly        = "the test ended early"
	Unrecovered       = "the program had not recovered from an earlier fault"
)

// The reasons for a fault that cannot happen to the program. SentOnce is followed by the command's error.
const (
	OwnOffsets       = "the program keeps its own offsets"
	NeedsOffsets     = "the program does not start without committed offsets"
	NoDismissal      = "this broker does not end the program's subscription in that way"
	NoConfirm        = "the command does not wait for a confirm"
	Heartbeats       = "they name no message and do not keep step with the messages, like heartbeats"
	SentOnce         = "the command does not send a message twice"
	RefusesTruncated = "the queue's server refuses a truncated job"
)

// DoesNotApply reports whether the reason for an untried fault is that it cannot happen to the program.
func DoesNotApply(reason string) bool {
	reason, _, _ = strings.Cut(reason, ": ")
	return slices.Contains([]string{OwnOffsets, NeedsOffsets, NoDismissal, NoConfirm, Heartbeats, SentOnce, RefusesTruncated}, reason)
}

// LeftOut reports whether the reason for an untried fault is one of the user's flags.
func LeftOut(reason string) bool { return strings.HasPrefix(reason, "left out by --") }

// Struck reports whether the program has come to the fault's moment.
func (t *Trial) Struck() bool { return t.Where != "" }

// SideBySide reports whether two instances have worked at once, and the fault has interrupted neither.
func (t *Trial) SideBySide() bool {
	kind := t.FaultKind()
	return t.Overlapped && kind.Survivable && (kind.Hazard == fault.Instances || kind.Hazard == fault.Slow)
}

// Intricacy orders faults from the easiest to the hardest to follow. A fault that strikes by the
// clock comes last, because it may miss when it is repeated.
func (t *Trial) Intricacy() (score int) {
	f := t.Fault
	for _, harder := range []bool{
		f.Halt.Delay > 0, t.FaultKind().Hazard == fault.Instances,
		f.Then.Before != "", f.Messages > 1, t.Kind != fault.Kill.ID || f.Halt.Stall,
	} {
		if score *= 2; harder {
			score++
		}
	}
	return score
}

// FaultKind returns the row of the fault's kind. The row of the baseline run is empty.
func (t *Trial) FaultKind() *fault.Kind {
	kind, _ := fault.Lookup(t.Kind)
	return kind
}

// Span places a trial in time.
type Span struct {
	Began time.Time `json:"began,omitzero"`
	Ended time.Time `json:"ended,omitzero"`
}

// Stall describes a program that has not come to rest in time.
type Stall struct {
	Waited       time.Duration `json:"waited"`
	Owed         []string      `json:"owed,omitempty"`         // the unfinished messages
	Circling     []string      `json:"circling,omitempty"`     // the messages that are delivered again and again
	CrashLoop    string        `json:"crashLoop,omitempty"`    // how the program ends, if it ends at every start
	Unsubscribed bool          `json:"unsubscribed,omitempty"` // the program has not subscribed again
	Restarted    bool          `json:"restarted,omitempty"`    // the running instance has never subscribed
	WaitsIn      string        `json:"waitsIn,omitempty"`      // the queue from which a message is expected
	Complaint    string        `json:"complaint,omitempty"`    // the broker's latest objection in this trial
	Silent       string        `json:"silent,omitempty"`       // a server that has got nothing since its connection broke
	SetAside     string        `json:"setAside,omitempty"`     // the place to which all messages of the baseline run went
	Failure      string        `json:"failure,omitempty"`      // of the latest request, if requests keep failing
	Unanswered   bool          `json:"unanswered,omitempty"`   // the program waits for an answer that the fault withholds
	Refuses      bool          `json:"refuses,omitempty"`      // every new message is rejected or set aside
	UntilRestart bool          `json:"untilRestart,omitempty"` // only a restart has finished the messages
	LastLook     bool          `json:"lastLook,omitempty"`     // the stall came in a last look
	// EmptyHanded is set if the struck instance has subscribed again, and holds no message.
	EmptyHanded bool `json:"emptyHanded,omitempty"`
}

// StaleTag reports whether the broker has objected to an ack on another channel than that of the delivery.
func (s *Stall) StaleTag() bool { return strings.Contains(s.Complaint, "unknown delivery tag") }

// Timeline tells the story of a trial. It may sharpen a reason or an advice, but never changes an outcome.
type Timeline struct {
	Moments []Moment `json:"moments,omitempty"`
	// Restart is the first instance that started after the strike, or 0.
	Restart int `json:"restart,omitempty"`
	// LastWords is the end of the program's output, if the program was stuck or there is no result.
	LastWords string `json:"lastWords,omitempty"`
	Requests  bool   `json:"requests,omitempty"` // the sender is a caller
	// Work and Recovery hold the moments before and after the strike, and Exception is an error that the program has
	// printed since. Only a trial that shows a defect has them. Unless Followed is set, they are incomplete.
	Work      moment.Line `json:"work,omitempty"`
	Recovery  moment.Line `json:"recovery,omitempty"`
	Followed  bool        `json:"followed,omitempty"`
	Exception string      `json:"exception,omitempty"`
	// Endless is set if Recovery has only the beginning of what a stuck program kept doing.
	Endless bool `json:"endless,omitempty"`
}

// Step returns the name of an instance in the logs of the trial.
func (t *Timeline) Step(instance int) string {
	sender, program := "producer", "consumer"
	if t.Requests {
		sender, program = "caller", "service"
	}
	switch {
	case instance == 0:
		return sender
	case t.Restart > 0 && instance >= t.Restart:
		return program + "-run2"
	}
	return program + "-run1"
}

// Moment is an action of an instance, or of mqlab's sender.
type Moment struct {
	Time     time.Time `json:"time"`
	Instance int       `json:"instance,omitempty"` // from 1, in the order of the starts; 0 is the sender
	Status   Word      `json:"status"`
	Message  string    `json:"message,omitempty"` // the ID
	Details  []Detail  `json:"details,omitempty"`
}

// Word is a text of mqlab's own, such as a status of the log format. The secret filter passes over this type.
type Word string

// Detail is a field of a moment.
type Detail struct {
	Key   Word   `json:"key"`
	Value string `json:"value"`
}
