// Package fault is the table of the kinds of faults that `mqlab test` injects. Each kind is a
// file of this package. The lab language, the engine, the judge and the reports all read the table.
package fault

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/moment"
)

// ID names a kind in labs, reports and histories. A released ID never changes.
type ID string

// Kind is a way to disturb a program.
type Kind struct {
	ID     ID
	Hazard Hazard
	Help   string // for the reference of the lab language
	Story  string // for reports

	NeedsTopic bool
	// CountsWithAll is set if --all makes a failure count, whatever the hazard says.
	CountsWithAll bool
	// Condition replaces that of the hazard. It may be empty.
	Condition string
	// Error says what goes wrong for a program that lives on, such as "a write had failed".
	Error string
	// Relays is set if the program's connections to its servers must lead through mqlab.
	Relays bool
	// Doubles is set if a second instance runs beside a living first instance.
	Doubles bool
	// OwnWorld is set if the kind must have a world to itself, because it leaves something behind or has no bound on its
	// messages or its time.
	OwnWorld bool
	// Holds is set if the strike holds a write. A part of a transaction then counts as a write too.
	Holds bool
	// Truncates is set if a message amid the fault's messages loses the second half of its body.
	Truncates bool
	// Impossible returns why the kind cannot be tried on a broker, or "". Impossible may be nil.
	Impossible func(brokers.Origin) string
	// AtWrites is set if only the work fails. The connection to the broker stays open, so the
	// broker redelivers nothing by itself.
	AtWrites *AtWrites

	// Strike acts before a moment, and must not block. Strike is nil if other fields do everything.
	Strike func(Target, moment.Moment)
	// Trouble begins with the strike, or with WhenIdle once the program is at rest. It Lasts for some of the
	// program's time, or else concerns a single request.
	Trouble  Trouble
	WhenIdle bool
	Lasts    time.Duration
	// Refusal is the error by which the proxy injects the fault. It may be nil.
	Refusal error
	// Survivable is set if the moment still happens after the strike.
	Survivable bool
	// Recovery lists the steps that follow the strike.
	Recovery []Step
}

// AtWrites describes a kind that strikes at one of the handler's writes.
type AtWrites struct {
	// Counts returns a moment as the kind counts it, and whether the kind can strike there.
	Counts func(moment.Moment) (moment.Moment, bool)
	Prefix string // begins the names of the faults
}

// Target is the running instance of the program.
type Target interface {
	Kill()
	Terminate(allProcesses bool)
	// Freeze stops all threads, and Hold only the thread of the moment, until a step releases them.
	Freeze()
	Hold()
	Sever()    // breaks the connections on which the program consumes
	TakeAway() // the broker or the server of the moment, until Platform.Restore
	KillProcess(pid int)
	FailWrite(thread int)
	LoseAnswer(thread int)
	Unavailable(thread int)
	Alarm(thread int)
}

// Platform does for a struck program what its surroundings would do in production.
type Platform interface {
	// Reap waits for the end of the program.
	Reap(ctx context.Context) error
	// StayDown lets the time pass that a program gets to settle, while it does not run.
	StayDown(ctx context.Context) error
	// Resume sends the fault's further messages, restarts an ended program, and waits for rest.
	Resume(ctx context.Context) error
	// Renew replaces the running instance before a fault of another hazard.
	Renew(ctx context.Context) error
	// Overtake releases a held thread when the redelivery, or a neighbour in the life cycle, has been handled.
	Overtake(ctx context.Context) error
	// TakeOver drops the program's connections and gives its messages to a second instance. The first
	// instance continues when the second is at rest. In the end a single instance runs.
	TakeOver(ctx context.Context) error
	// Race is TakeOver, but the first instance continues as soon as the second has had time to look.
	Race(ctx context.Context) error
	// Compete releases a held thread when a second instance has had its turn with the fault's further messages.
	Compete(ctx context.Context) error
	// Outlast releases a held thread when its lease has expired, and another thread or a second
	// instance has had time to look. In the end a single instance runs.
	Outlast(ctx context.Context) error
	// Join lets a second instance share the messages. In the end a single instance runs.
	Join(ctx context.Context) error
	// Scale is Join while messages keep coming.
	Scale(ctx context.Context) error
	// StartTwo starts two instances at once. In the end a single instance runs.
	StartTwo(ctx context.Context) error
	// Resend lets the program finish the fault's messages, and sends them again.
	Resend(ctx context.Context) error
	// ResendAsNew is Resend with new message IDs.
	ResendAsNew(ctx context.Context) error
	// LoseConfirm sends a message whose producer does not get the broker's first confirm.
	LoseConfirm(ctx context.Context) error
	// Repeat sends a second copy of a held request, and then releases the first copy.
	Repeat(ctx context.Context) error
	// SitOut waits until the program has given up on a server that is away.
	SitOut(ctx context.Context) error
	// Restore brings that server back.
	Restore(ctx context.Context) error
	// Crash kills the running instance, and waits for its end.
	Crash(ctx context.Context) error
	// Endure is Resume for a program that may never finish one of its messages.
	Endure(ctx context.Context) error
	// Rewind lets the program finish the fault's messages, and then moves its group back before them.
	Rewind(ctx context.Context) error
	RestartBroker(ctx context.Context) error
}

// Step is a method of Platform.
type Step func(Platform, context.Context) error

// Counts returns a moment as the kind counts it, and whether the kind can strike there.
func (k *Kind) Counts(m moment.Moment) (_ moment.Moment, possible bool) {
	switch {
	case k.Holds:
		return anyWrite(m)
	case k.AtWrites != nil:
		return k.AtWrites.Counts(m)
	}
	return m, true
}

// anyWrite counts all writes. A fault at a statement takes another path than a fault at the commit.
func anyWrite(m moment.Moment) (moment.Moment, bool) {
	m.Provisional = false
	return m, m.Thread != 0
}

// anyRequest counts the beginnings of the requests to servers.
func anyRequest(m moment.Moment) (moment.Moment, bool) { return m, m.Verb == moment.Send && !m.Rest }

// table changes only while the package is initialized.
var table []*Kind

func define(k Kind) *Kind {
	table = append(table, &k)
	return &k
}

// Kinds lists all kinds, by hazard and then by ID.
func Kinds() []*Kind {
	rank := func(k *Kind) int { return slices.Index(Hazards(), k.Hazard) }
	return slices.SortedFunc(slices.Values(table), func(a, b *Kind) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.ID, b.ID))
	})
}

// Lookup returns the kind with an ID. For any other ID, Lookup returns a kind that does nothing.
func Lookup(id ID) (_ *Kind, known bool) {
	for _, k := range table {
		if k.ID == id {
			return k, true
		}
	}
	return &Kind{}, false
}
