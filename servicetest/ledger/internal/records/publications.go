package records

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

// Publishing notes that the program is about to publish, and returns the messages that the publication mentions.
func (r Recorder) Publishing(body []byte, labels string) (numbers []string) {
	r.Contact.Published = true
	return r.Mentioned(body, labels)
}

// Published notes publications that reach the broker. about holds a moment for each.
func (r Recorder) Published(sent []wire.Publication, about moment.Line) {
	for i, p := range sent {
		for _, n := range about[i].Numbers {
			m := r.messages[n]
			if m.Published == nil && !p.Returned {
				r.Contact.Announced = append(r.Contact.Announced, n)
			}
			m.traffic.Publish(p)
		}
		if about[i].Numbers == nil {
			r.countUnmarked(p)
		}
		if !p.Returned {
			r.Events.Add(p)
		}
		r.worked(about[i], Published)
	}
}

// countUnmarked counts a publication that mentions no message, unless the program makes it at each start.
func (r *Records) countUnmarked(p wire.Publication) {
	kind := moment.General(p.To + " " + string(p.Body))
	if len(r.messages) == 0 {
		r.greetings[kind] = true
	}
	if !r.greetings[kind] {
		r.Current.Unmarked[moment.General(p.To)]++
	}
}

// Retract takes back a publication that the broker has not kept.
func (r Recorder) Retract(p wire.Publication, numbers []string) {
	r.Events.Remove(p)
	if numbers == nil {
		r.Current.Unmarked[moment.General(p.To)]--
		maps.DeleteFunc(r.Current.Unmarked, func(_ string, n int) bool { return n <= 0 })
	}
	for _, n := range numbers {
		r.messages[n].traffic.Retract(p)
	}
}

// NotSent notes a publication that has not reached its destination. A publication that mentions
// no message is counted for the first message that has no such note.
func (r Recorder) NotSent(p wire.Publication, numbers []string, why string) {
	first := slices.IndexFunc(r.Current.Messages, func(m *Message) bool { return m.Unsent == nil })
	if numbers == nil && first >= 0 {
		numbers = []string{r.Current.Messages[first].Number}
	}
	for _, n := range numbers {
		r.messages[n].traffic.NotSent(p, why)
	}
	r.messages.noteEach(numbers, r.By, "send_failed", "destination", p.To, "reason", why)
}
