// Package fault is the table of the kinds of faults that `mqlab test` injects. Each kind is a
// file of this package. The lab language, the engine, the judge and the reports all read the table.
package fault

import (
	"cmp"
	"context"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/moment"
)

// ID names a kind in labs, reports and histories. A released ID never changes.
type ID string

// Hazard is the event of production for which a kind stands.
type Hazard string

// The hazards.
const (
	Crash      Hazard = "crash"
	Shutdown   Hazard = "shutdown"
	Connection Hazard = "connection"
	Instances  Hazard = "instances"
	Workers    Hazard = "workers" // a child process ends before its parent
	Errors     Hazard = "errors"
	Resend     Hazard = "resend"
	Broker     Hazard = "broker"
)

// Hazards lists the hazards in the order of the table.
func Hazards() []Hazard {
	return []Hazard{Crash, Shutdown, Connection, Instances, Workers, Errors, Resend, Broker}
}

// Kind is a way to disturb a program.
type Kind struct {
	ID     ID
	Hazard Hazard
	Help   string // for the reference of the lab language
	Story  string // for reports

	NeedsTopic bool
	// Impossible returns why the kind cannot be tried on a broker, or "". Impossible may be nil.
	Impossible func(brokers.Origin) string
	// AtWrites is set if only the work fails. The connection to the broker stays open, so the
	// broker redelivers nothing by itself.
	AtWrites *AtWrites

	// Strike acts before a moment, and must not block. Strike is nil if Recovery does everything.
	Strike func(Target, moment.Moment)
	// Survivable is set if the moment still happens after the strike.
	Survivable bool
	// Recovery lists the steps that follow the strike.
	Recovery []Step
}

// AtWrites describes a kind that a test tries at each of the handler's writes.
type AtWrites struct {
	// Counts returns a moment as the kind counts it, and whether the kind can strike there.
	Counts func(moment.Moment) (moment.Moment, bool)
	Prefix string // begins the names of the faults
	// Plural and Lacking are the name and the reason for a report if there is no such write.
	// Without Plural the report says nothing.
	Plural, Lacking string
}

// Target is the running instance of the program.
type Target interface {
	Kill()
	Terminate(allProcesses bool)
	Freeze()
	Sever() // breaks the connections on which the program consumes
	KillProcess(pid int)
	FailWrite(thread int)
}

// Platform does for a struck program what its surroundings would do in production.
type Platform interface {
	// Reap waits for the end of the program.
	Reap(ctx context.Context) error
	// Resume sends the fault's further messages, restarts an ended program, and waits for rest.
	Resume(ctx context.Context) error
	// Renew replaces the running instance with a new instance.
	Renew(ctx context.Context) error
	// TakeOver drops the program's connections and gives its messages to a second instance.
	// Then the first instance continues. In the end a single instance runs.
	TakeOver(ctx context.Context) error
	// Join lets a second instance share the messages. In the end a single instance runs.
	Join(ctx context.Context) error
	// Rewind lets the program finish the fault's messages, and then moves its group back before them.
	Rewind(ctx context.Context) error
	RestartBroker(ctx context.Context) error
}

// Step is a method of Platform.
type Step func(Platform, context.Context) error

// Counts returns a moment as the kind counts it, and whether the kind can strike there.
func (k *Kind) Counts(m moment.Moment) (_ moment.Moment, possible bool) {
	if k.AtWrites == nil {
		return m, true
	}
	return k.AtWrites.Counts(m)
}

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
