package verdict

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// whyRedone returns why the fault of a trial has duplicated a message.
func (v *view) whyRedone(t *history.Trial, m *history.Message, usual *cause) *diagnosis {
	times := strconv.Itoa(v.times[m.Number])
	if d := v.whyUnrecognized(m, times); d != nil {
		return d
	}
	if call := v.repeatedCall(m, func(p history.Post) bool { return v.isWork(m, p) }); call != nil && t.Held == 0 {
		return call.diagnosis(orRace(call, t, m), call.Line+" "+call.how)
	}
	switch kind := t.FaultKind(); {
	case t.Held > 0:
		return overran.detailed(terse(t.Held) + ", and it was handled " + times)
	case m.Work.Raced:
		return raced.detailed(times)
	case kind == fault.Copy && m.Call.Attempts > 1:
		return copied.detailed(times)
	case kind == fault.LoseConfirm && v.Profile.Source.Jobs: // a second copy may have come during the first
		return usual.detailed(times)
	case arrivals(m) != 1:
		return v.refined(usual, t, m).detailed(times)
	case m.Work.Erred:
		return retried.detailed("handled " + times + " times after " + kind.Error)
	}
	return multiplied.during(t, times+" times")
}

// whyUnrecognized returns the diagnosis of a duplicate that the program has brought about or disguised itself, or nil.
func (v *view) whyUnrecognized(m *history.Message, times string) *diagnosis {
	if v.Profile.Rhythm.TooLow {
		return offsetTooLow.detailed(times)
	}
	if table := deletedMarker(v.Profile.One); table != "" && arrivals(m) > 1 {
		d := markerDeleted.detailed(table + ", so the first message was not recognized when it came again, and was handled " + times)
		d.about.Marker = table
		return d
	}
	if m.Renamed {
		return renamed.detailed(times)
	}
	if to := v.altered(m); to != "" {
		return republished.detailed(to + " with another ID or time in its body, and was handled " + times).concerns(to)
	}
	return nil
}

// refined adds what the evidence says about the second copy of a message.
func (v *view) refined(usual *cause, t *history.Trial, m *history.Message) *cause {
	switch {
	case m.LeftBehind:
		return usual.with("a transaction committed its event with the offsets of other partitions only, so it was handled %s times",
			"add the offset of each partition of the batch to the transaction")
	case v.Profile.Source.Jobs && t.FaultKind().Hazard == fault.Resend:
		return usual.with("added twice, as two separate jobs, and handled %s times",
			"recognize a duplicate by a key in the job's arguments, because a queue gives each copy its own ID")
	}
	return usual
}

// altered returns a destination from which the program has read a repeated event that differed from the first, or "".
func (v *view) altered(m *history.Message) string {
	if slices.ContainsFunc(v.usualMessage().Published, func(p history.Publication) bool { return p.Altered }) {
		return ""
	}
	for _, p := range m.Published {
		if p.Altered && p.Read {
			return p.To
		}
	}
	return ""
}

// usualMessage returns the first message of the baseline run, or an empty one.
func (v *view) usualMessage() *history.Message {
	if len(v.usual) == 0 {
		return &history.Message{}
	}
	return v.usual[0]
}

// repeatedCall is a POST or a mail that a server has carried out more often for a message than in the baseline run.
type repeatedCall struct {
	history.Post
	cause *cause
	how   string
}

func (call *repeatedCall) diagnosis(c *cause, detail string) *diagnosis {
	d := c.detailed(detail)
	d.about.Call = call.Line
	return d
}

// repeatedCall returns the first of a message's selected calls that was repeated, or nil.
func (v *view) repeatedCall(m *history.Message, selected func(history.Post) bool) *repeatedCall {
	for _, p := range m.Work.Posts {
		times, usual := distinctPosts(m, p), max(1, distinctPosts(v.usualMessage(), p))
		if times <= usual || !selected(p) {
			continue
		}
		switch {
		case p.Line == "": // a reason could not name it
			return nil
		case p.Mail:
			return &repeatedCall{p, mailRepeated, fmt.Sprintf("was sent %d times", times)}
		case p.Key == 0:
			return &repeatedCall{p, postRepeated, fmt.Sprintf("was sent %d times without an idempotency key", times)}
		}
		return &repeatedCall{p, postRepeated, fmt.Sprintf("was sent with %d different idempotency keys", times)}
	}
	return nil
}

// distinctPosts counts the requests like p that a server cannot recognize as repetitions.
func distinctPosts(m *history.Message, p history.Post) (count int) {
	for i, o := range m.Work.Posts {
		if o.Server != p.Server || o.Line != p.Line {
			continue
		}
		if o.Key == 0 || !slices.Contains(m.Work.Posts[:i], o) {
			count++
		}
	}
	return count
}

// isWork reports whether a call is the work that the view counts.
func (v *view) isWork(m *history.Message, p history.Post) bool {
	if differsOnlyAt(m, p.Server) {
		return true
	}
	return p.Probed != v.probe.Indirect
}

// differsOnlyAt reports whether all that a message has left too often is at a mock.
func differsOnlyAt(m *history.Message, mock string) bool {
	for _, d := range m.Differences {
		if !d.Surplus || !strings.HasSuffix(mock, " "+d.Place) {
			return false
		}
	}
	return len(m.Differences) > 0
}

// orRace returns the cause of a repeated call or mail. If two instances have made it side by side, and no fault has
// taken the message away from either, the program needs a lock rather than a key. If the call already has a key, that
// key only has to stay the same.
func orRace(call *repeatedCall, t *history.Trial, m *history.Message) *cause {
	if call.Key != 0 || !m.Work.Raced {
		return call.cause
	}
	switch t.FaultKind() {
	case fault.Pause, fault.Twin:
		return raced.saying("two running instances have both worked on it, and %s")
	}
	return call.cause
}
