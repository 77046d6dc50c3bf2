package history

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
)

// Profile describes how the program works.
type Profile struct {
	Source       Traits       `json:"source"`
	Subscription Subscription `json:"subscription,omitzero"`
	Rhythm       Rhythm       `json:"rhythm,omitzero"`
	Process      Process      `json:"process,omitzero"`
	Guesses      Guesses      `json:"guesses,omitzero"`
	Jobs         Jobs         `json:"jobs,omitzero"`
	Clock        Clock        `json:"clock,omitzero"`

	Next []Next `json:"next,omitempty"`

	One  moment.Line `json:"one,omitempty"`  // for a single message, without a fault
	Many moment.Line `json:"many,omitempty"` // for several messages at once
	// First is One for the first message after the snapshot. It is nil if the test has only one message.
	First moment.Line `json:"first,omitempty"`
	// Habits has a moment for each thing that the program keeps doing while it is idle.
	Habits moment.Line `json:"habits,omitempty"`
	// Noise has a moment for each log and each kind of telemetry in the whole test.
	Noise moment.Line `json:"noise,omitempty"`

	Startup time.Duration `json:"startup,omitempty"` // until the subscription
	Lag     time.Duration `json:"lag,omitempty"`     // from the last ack until the work is done
	// Cold is how long the first message of an instance has waited for its first step.
	Cold time.Duration `json:"cold,omitempty"`
	// Outside is the longest time that a probe has taken to show the program's last change.
	Outside time.Duration `json:"outside,omitempty"`
	Settle  time.Duration `json:"settle,omitempty"` // the user's --settle

	Events   Events `json:"events,omitempty"`   // the publishes about each message
	Unmarked Events `json:"unmarked,omitempty"` // the same for publishes that mention no message
}

// Next describes a later message of the life cycle.
type Next struct {
	InOrder bool `json:"inOrder,omitempty"` // the transport keeps it behind its predecessor
	Request bool `json:"request,omitempty"`
	// AfterRefusal is the HTTP status with which the program refuses the message before this one, without any fault.
	AfterRefusal Word `json:"afterRefusal,omitempty"`
}

// Refused returns the numbers of the requests in a life cycle that the program refuses in their turn, from 1.
func (p *Profile) Refused() (parts []int) {
	for i, next := range p.Next {
		if next.AfterRefusal != "" {
			parts = append(parts, i+1)
		}
	}
	return parts
}

// Traits are the rules of a source of messages. Outside package sources, code reads a trait
// instead of asking for the kind of broker.
type Traits struct {
	Name string `json:"name"`           // of the tested queue or topic, or the request
	Noun Word   `json:"noun,omitempty"` // queue, topic or request
	// Gone is the ending of a message that the source no longer has, although no ack has come.
	Gone Ending `json:"gone,omitempty"`
	// Retains is set if the source keeps acknowledged messages, which can then come again.
	Retains bool `json:"retains,omitempty"`
	// DetachedAcks is set if clients send acks by a timer, or for several messages at once.
	DetachedAcks bool `json:"detachedAcks,omitempty"`
	// Commits is set if an ack is the commit of an offset. A finished message may stay uncommitted.
	Commits bool `json:"commits,omitempty"`
	// Coordinated is set if a client gets no partition until it has joined its group at the broker.
	Coordinated bool `json:"coordinated,omitempty"`
	// NewGroups is set if a new group can miss messages, and the source can make a group look new.
	NewGroups bool `json:"newGroups,omitempty"`
	// Declared is set if the program declares the source when it starts, and may purge the source then.
	Declared bool `json:"declared,omitempty"`
	// Announces is set if the broker tells its clients when it shuts down.
	Announces bool `json:"announces,omitempty"`
	// Multiplexed is set if a single connection is enough for a consumer.
	Multiplexed bool `json:"multiplexed,omitempty"`
	// Requests is set if each message begins as a request to the program, and Retries if the caller
	// repeats a request until it succeeds. OnlyRequests is set if the program reads no queue or topic.
	Requests     bool `json:"requests,omitempty"`
	Retries      bool `json:"retries,omitempty"`
	OnlyRequests bool `json:"onlyRequests,omitempty"`
	// Outlet is set if the program has a broker for nothing but its events.
	Outlet bool `json:"outlet,omitempty"`
	// Jobs is set if no proxy stands before the source. mqlab then sees deliveries, but no acks.
	Jobs bool `json:"jobs,omitempty"`
	// ChecksTime is set if the broker may refuse a message from a client whose clock is ahead.
	ChecksTime bool `json:"checksTime,omitempty"`
}

// Jobs describes the queue of a source with the trait Jobs.
type Jobs struct {
	Server string `json:"server,omitempty"` // has delivered the first job
	JSON   bool   `json:"json,omitempty"`   // that job had its number in JSON
	Probed bool   `json:"probed,omitempty"` // a probe reads that server
	// Unnumbered is set if the jobs do not show their numbers, and are matched in the order of their sending.
	Unnumbered bool `json:"unnumbered,omitempty"`
	// Fetch holds the changes that a worker makes in the queue after it has noticed a job, and before the delivery.
	Fetch moment.Line `json:"fetch,omitempty"`
	// Lease is the longest time after which an unfinished job has come back, or 0.
	Lease time.Duration `json:"lease,omitempty"`
}

// LongestLease outlasts the 12 hours that SQS allows. A job that stays away for so long is lost.
const LongestLease = 24 * time.Hour

// RealTime is the value of Clock.Why for the user's choice.
const RealTime = "--real-time is set"

// Clock describes the time of the program and of mqlab's servers.
type Clock struct {
	Skips bool          `json:"skips,omitempty"`
	Why   string        `json:"why,omitempty"`  // the clock does not skip
	Wait  time.Duration `json:"wait,omitempty"` // the longest wait for a lease, on that clock
}

// Subscribes reports whether the program reads a queue or topic behind the proxy.
func (t Traits) Subscribes() bool { return !t.OnlyRequests && !t.Jobs }

// Is reports whether a name means the tested queue or topic. AMQP allows an empty name for the
// queue that was declared last.
func (t Traits) Is(name string) bool { return name == "" || name == t.Name }

// Subscription describes how the program reads its source.
type Subscription struct {
	Prefetch  int  `json:"prefetch,omitempty"` // how many messages may be unacknowledged; 0: any number
	AutoAck   bool `json:"autoAck,omitempty"`
	Alone     bool `json:"alone,omitempty"`     // no other consumer can read at the same time
	Transient bool `json:"transient,omitempty"` // the queue is not durable
	Vanishes  bool `json:"vanishes,omitempty"`  // the broker deletes the queue when its last consumer leaves
	Revocable bool `json:"revocable,omitempty"` // see wire.Subscription
	// Partitions counts the partitions that get messages, and Unread the others. Both are 0 in a queue.
	Partitions int      `json:"partitions,omitempty"`
	Unread     int      `json:"unread,omitempty"`
	Filters    []string `json:"filters,omitempty"` // with which the members of the group subscribe
	// Lease and Silence are those of wire.Subscription.
	Lease     time.Duration `json:"lease,omitempty"`
	Silence   time.Duration `json:"silence,omitempty"`
	NoTimeout bool          `json:"noTimeout,omitempty"` // this broker does not enforce Lease
	// DropsAfter is the number of redeliveries after which RabbitMQ 4 drops a message of this queue, or 0.
	DropsAfter int `json:"dropsAfter,omitempty"`
	// Attempts is the number of deliveries after which the queue may drop or dead-letter a message, or 0.
	Attempts int `json:"attempts,omitempty"`
}

// Rhythm describes when a program sends detached acks.
type Rhythm struct {
	Work   time.Duration `json:"work,omitempty"`   // for several messages
	Period time.Duration `json:"period,omitempty"` // a guess: within this time a timer that acknowledges has fired
	Timed  bool          `json:"timed,omitempty"`  // acks come by a slow timer
	Lags   bool          `json:"lags,omitempty"`   // finished messages stay uncommitted
	TooLow bool          `json:"tooLow,omitempty"` // only the latest message stays uncommitted
	Silent bool          `json:"silent,omitempty"` // the baseline run has seen no commit
	Waits  bool          `json:"waits,omitempty"`  // a single message waits both for its work and for its ack
	// FromLatest is set if the first instance began at the end of the topic.
	FromLatest bool `json:"fromLatest,omitempty"`
}

// Process holds the observations of the program's processes.
type Process struct {
	Mapped    string        `json:"mapped,omitempty"`    // a file that the program writes through memory
	Signal    Word          `json:"signal,omitempty"`    // stops the program; see StopSignal
	Grace     time.Duration `json:"grace,omitempty"`     // between the stop signal and SIGKILL
	Graceful  bool          `json:"graceful,omitempty"`  // the main process handles the stop signal
	Stubborn  bool          `json:"stubborn,omitempty"`  // the stop signal does not end the program
	Forks     bool          `json:"forks,omitempty"`     // the program has had a second process
	Threads   bool          `json:"threads,omitempty"`   // other threads or processes run on during a write
	Queries   bool          `json:"queries,omitempty"`   // the program has used a database while it settled
	Transacts bool          `json:"transacts,omitempty"` // the program publishes and acknowledges in one transaction
}

// Guesses are the engine's conclusions about the program that may be wrong. Reports show them.
type Guesses struct {
	Deferred   bool `json:"deferred,omitempty"`   // the work appeared only after a restart
	Exclusive  bool `json:"exclusive,omitempty"`  // a probe works only while the program is down
	OwnOffsets bool `json:"ownOffsets,omitempty"` // an instance has gone on after uncommitted, finished messages
}

// Acks reports whether the program acknowledges at all.
func (p *Profile) Acks() bool { return p.One.Index(moment.Ack) >= 0 || p.Many.Index(moment.Ack) >= 0 }

// StopSignal returns the name of the signal that stops the program.
func (p *Profile) StopSignal() string { return string(cmp.Or(p.Process.Signal, "SIGTERM")) }

// UsesServer reports whether work goes to a server other than the broker. A request of an unknown
// protocol that is readable and mentions no message, such as a metric, is no work.
func (p *Profile) UsesServer() bool {
	return slices.ContainsFunc(p.One, func(m moment.Moment) bool {
		posts := m.HTTP() && !strings.HasPrefix(m.Text, "GET")
		return m.Verb == moment.Send && m.Changes() && !p.Bookkeeping(m) && (m.Numbers != nil || m.Operation != "" || m.Text == "" || m.Commits() || posts)
	})
}

// Bookkeeping reports whether a moment seems to belong to the framework of a job queue. A request to
// the queue's server seems to be the handler's work if a probe reads that server, or if the handler
// changes nothing else.
func (p *Profile) Bookkeeping(m moment.Moment) bool {
	elsewhere := func(o moment.Moment) bool { return o.Changes() && o.Target != p.Jobs.Server }
	return m.Chore || m.Verb == moment.Send && m.Target == p.Jobs.Server && !p.Jobs.Probed && slices.ContainsFunc(p.One, elsewhere)
}

// Handling returns the line of a single message without provisional writes. The line ends before
// a detached ack, because the wait for a timer is no part of the handler.
func (p *Profile) Handling() moment.Line {
	l := slices.DeleteFunc(slices.Clone(p.One), func(m moment.Moment) bool { return m.Provisional })
	if ack := l.Index(moment.Ack); p.Source.DetachedAcks && ack > 1 {
		return l[:ack]
	}
	return l
}

// AfterPublish returns the time from a message's first publish to its last change, or 0 if no change follows.
func (p *Profile) AfterPublish() time.Duration {
	rest := p.One[max(0, p.One.Index(moment.Publish)):]
	for _, m := range slices.Backward(rest) {
		if m.Changes() {
			return m.Time.Sub(rest[0].Time)
		}
	}
	return 0
}

// Published reports whether a message has all its events. t is the message's trial, in which a
// number of messages need events.
func (p *Profile) Published(m *Message, t *Trial, messages int) bool {
	missing, _ := p.Events.Check(m)
	unmarked, _ := p.Unmarked.Compare(t.Unmarked, messages)
	return missing == "" && unmarked == ""
}
