package run

import (
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// Script describes a run. A script without a fault is a reference.
type Script struct {
	Episodes []Episode
	Pace     wait.Pace // at which the program settles
	// Batched sends several messages at once to save time. It takes a second such run, in another order, to
	// establish a difference.
	Batched bool
	// Watched adds a look before each change for the first two messages, and one after each message.
	Watched bool
	// SeedsFirst runs all seeds before the first message, as a batch does.
	SeedsFirst bool
	// NoFollowUp leaves out the message after a fault that shows whether the program still works, and that may repair
	// what the fault has damaged.
	NoFollowUp bool
	// Varied changes what a fault may harmlessly change: the time, the number of starts, the sequences and Counters.
	Varied   bool
	Counters []compare.Counter
}

// Episode sends its messages one at a time, may inject a fault, lets the program settle, and looks at the stores.
type Episode struct {
	Messages []Message
	// Fault may be nil. It follows the messages, so that it has earlier work to lose, and sends as many more as it needs.
	Fault   *plan.Fault
	Length  time.Duration // the least time that has skipped by the end, if that is more than the horizon
	Restart bool          // stops and starts the program before it settles
}

// Message is a message of a script.
type Message struct {
	Number   string
	Lane     int
	At       time.Duration // the skipped time before it
	Parts    int           // ends its life cycle early; 0 is the whole
	SeedOnly bool
}

// Sending returns a script with a single episode.
func Sending(messages ...Message) Script { return Script{Episodes: []Episode{{Messages: messages}}} }

// Injecting returns the script of an experiment. supply is that of the scenario.
func Injecting(f plan.Fault, k Knowledge, supply int) Script {
	if f.First {
		return Script{Episodes: []Episode{{Fault: &f}}}
	}
	return Script{Episodes: []Episode{{Messages: leadIn(k, supply), Fault: &f}}}
}

// leadIn returns the message that precedes a fault, unless the fault needs the only one.
func leadIn(k Knowledge, supply int) []Message {
	if supply == 1 {
		return nil
	}
	return []Message{{Number: fmt.Sprint(k.First)}}
}

// Messages returns the messages of all episodes.
func (s Script) Messages() (all []Message) {
	for _, e := range s.Episodes {
		all = append(all, e.Messages...)
	}
	return all
}

// Edit returns a copy of the script, in which a function has changed each episode.
func (s Script) Edit(change func(*Episode)) Script {
	s.Episodes = slices.Clone(s.Episodes)
	for i := range s.Episodes {
		e := &s.Episodes[i]
		e.Messages = slices.Clone(e.Messages)
		change(e)
	}
	return s
}

// EditMessages is Edit for each message.
func (s Script) EditMessages(change func(*Message)) Script {
	return s.Edit(func(e *Episode) {
		for i := range e.Messages {
			change(&e.Messages[i])
		}
	})
}

// Key is the same for two references that play alike.
func (s Script) Key() string { return fmt.Sprint(s) }

// VariedBy changes both the minute and the second, and is too short to outdate copied data.
const VariedBy = 71 * time.Second

// Delay returns how long after the snapshot a script must begin. A skip right after the restore would fire the timeouts
// of a server that is still starting.
func (s Script) Delay(k Knowledge) time.Duration {
	if s.Varied && k.Profile.Clock.Skips {
		return VariedBy
	}
	return 0
}
