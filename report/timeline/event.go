package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// Event is an entry of a timeline.
type Event struct {
	Millis   int64  // since the first moment
	Kind     string // the status word of a log line, or the kind of another moment
	Place    string // FILE:LINE of a log line
	Step     string
	From, To string // steps or parties
	Message  string // the message that the event names
	About    string // Message, or else the message that the step is handling
	Text     string
	Tone     Tone
	Fault    bool   // mqlab has caused the event
	Detail   string // of a fault: how far the step had come
	At       string // of a fault: the checkpoint at which the step waits, if any
	Busy     bool   // the step has an unacknowledged message afterwards
	Counters Counters
}

// Counter is a figure of the broker's state. Value is nil if the broker has no value.
type Counter struct {
	Name  string
	Value *int64
}

// Counters are the figures that a timeline shows.
type Counters []Counter

func (cs Counters) String() string {
	var parts []string
	for _, c := range cs {
		value := "none"
		if c.Value != nil {
			value = fmt.Sprint(*c.Value)
		}
		parts = append(parts, c.Name+" "+value)
	}
	return strings.Join(parts, ", ")
}

// Events returns the timeline of a finished run. The broker's counters belong to the event after
// which they were read.
func Events(moments []evidence.Moment, l *scenario.Lab, d brokers.Driver) (events []Event) {
	n := newNarrator(l, d)
	for _, m := range moments {
		switch e := n.tell(m); {
		case e.Text != "":
			events = append(events, e)
		case e.Counters != nil && events != nil:
			events[len(events)-1].Counters = e.Counters
		}
	}
	sendsFirst(events)
	return events
}

// sendsFirst moves a send before its delivery. A send is logged with the broker's confirm, which a
// fast consumer overtakes. A send never passes a fault or a retry of its own producer.
func sendsFirst(events []Event) {
	first, troubled := map[string]int{}, map[string]int{} // positions from 1, by message and by step
	for i, e := range events {
		if e.Tone != Plain {
			troubled[e.Step] = i + 1
		}
		first[e.Message] = cmp.Or(first[e.Message], i+1)
		if sent := e.Kind == "confirmed" || e.Kind == "produced"; !sent || first[e.Message] <= troubled[e.Step] {
			continue
		}
		later := events[first[e.Message]-1 : i+1] // earlier moves may have shifted the first event
		later = later[max(0, slices.IndexFunc(later, func(o Event) bool { return o.Message == e.Message })):]
		if later[0].Kind == "received" {
			e.Millis, e.Counters = later[0].Millis, nil
			copy(later[1:], later)
			later[0] = e
		}
	}
}
