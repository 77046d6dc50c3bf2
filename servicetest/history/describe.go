package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Describe says what a fault does, as in "a crash before the second COMMIT". A fault's name is released and cannot
// change, so reports show this instead. It returns the name if that is a sentence already, or if the path lacks the step.
func (p *Profile) Describe(f scenario.Injection) string {
	switch f.Halt.Kind() {
	case fault.Truncate:
		return "a truncated message among good ones"
	case fault.AlwaysFail:
		return "a message that always fails, among good ones"
	}
	e := eventOf(f.Halt)
	place := p.place(f, e.preposition)
	if e.name == "" || place == "" {
		return f.Name
	}
	return e.name + " " + place + circumstances(f)
}

// event names what happens, and has the word that joins it to a step.
type event struct{ name, preposition string }

var events = map[*fault.Kind]event{
	fault.Kill:        {"a crash", "before"},
	fault.KillTwin:    {"a crash", "before"},
	fault.OutageKill:  {"an outage of the broker", "at"},
	fault.KillWorker:  {"a crash of the child process", "before"},
	fault.Cut:         {"a broken connection", "before"},
	fault.Pause:       {"a second instance while the first is held", "before"},
	fault.Rival:       {"a second instance with other messages while the first is held", "before"},
	fault.Copy:        {"a second copy of the request while the first is held", "before"},
	fault.Overrun:     {"a long pause", "before"},
	fault.LateRestart: {"a crash", "before"},
	fault.FileOutage:  {"a minute of errors", "from"},
	fault.FailWrite:   {"an error", "at"},
	fault.Deadlock:    {"a deadlock", "at"},
	fault.Alarm:       {"a timeout", "at"},
	fault.Unavailable: {"a 503", "for"},
	fault.LoseAnswer:  {"a lost answer", "to"},
	fault.NeverAnswer: {"no answer", "to"},
	fault.Refuse:      {"the broker's refusal", "of"},
	fault.DropConfirm: {"a lost confirm", "of"},
}

// eventOf returns zero for a fault that is described by its name.
func eventOf(halt scenario.Strike) event {
	if halt.Kind() == fault.Kill && halt.Stall {
		return event{"a stall and a crash", "at"}
	}
	return events[halt.Kind()]
}

// place says where a fault strikes, or returns "".
func (p *Profile) place(f scenario.Injection, preposition string) string {
	halt := f.Halt
	switch {
	case halt.Starting:
		return ""
	case halt.Fetching:
		return "while the worker fetches the job"
	case halt.Acked:
		return "at a write that follows its message's ack"
	case halt.Before == moment.Delivery:
		return "as a message arrives"
	case halt.After != "":
		preposition = "after"
	}
	line := p.One
	if f.Messages > 1 {
		line = p.Many
	} else if f.First {
		line = p.First
	}
	at := PlannedAt(line, f)
	if at == steps.None {
		return ""
	}
	return preposition + " " + nameOfStep(line, at)
}

// PlannedAt returns the position in a line of the moment at which a fault is aimed, or -1.
func PlannedAt(line moment.Line, f scenario.Injection) int {
	reached := f.Halt.Place().Finder()
	for at, m := range line {
		m, possible := f.Halt.Kind().Counts(m)
		if possible && m.Part >= f.Part-1 && reached(m) {
			return at
		}
	}
	return steps.None
}

// nameOfStep returns a text such as `the second COMMIT`. The single writes of SQLite mean nothing to a user, so their
// transaction stands for them.
func nameOfStep(line moment.Line, at int) string {
	m := line[at]
	nth := func(alike func(moment.Moment) bool) string { return "the " + ordinal(line, at, alike) }
	commits := func(o moment.Moment) bool { return o.Commits() && !o.Redis }
	sameText := func(o moment.Moment) bool { return !o.Rest && textOf(o) == textOf(m) }
	switch {
	case commits(m):
		return nth(commits) + "COMMIT"
	case units.InSQLite(m):
		return nth(commits) + "transaction"
	case !m.Works():
		return nth(sameText) + m.Verb
	case steps.StoreOf(m) == steps.Mail:
		return nth(sameText) + "mail"
	case m.Verb == moment.Publish:
		return nth(sameText) + "publish to " + moment.General(m.Target)
	}
	return fmt.Sprintf(`the %s"%s"`, cmp.Or(ordinal(line, at, sameText), "step "), textOf(m))
}

func textOf(m moment.Moment) string {
	if !m.Works() {
		return m.Verb
	}
	return cmp.Or(m.Operation, steps.Describe(moment.Line{m}))
}

// ordinal counts the moments of a kind up to the first one from a position on, as in "second ". It returns "" if the
// line has only one.
func ordinal(line moment.Line, at int, alike func(moment.Moment) bool) string {
	count := func(l moment.Line) int {
		return len(slices.DeleteFunc(slices.Clone(l), func(m moment.Moment) bool { return m.Background || !alike(m) }))
	}
	words := []string{"first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"}
	switch earlier := count(line[:at]); {
	case count(line) < 2:
		return ""
	case earlier < len(words):
		return words[earlier] + " "
	default:
		return withSuffix(earlier+1) + " "
	}
}

// withSuffix returns a text such as 21st.
func withSuffix(n int) string {
	suffix := map[int]string{1: "st", 2: "nd", 3: "rd"}[n%10]
	if isTeen := n%100/10 == 1; isTeen || suffix == "" {
		suffix = "th"
	}
	return fmt.Sprint(n, suffix)
}

// circumstances completes the description of a fault.
func circumstances(f scenario.Injection) (text string) {
	if f.First {
		text = " of the first message"
	}
	if f.Part > 1 {
		text += fmt.Sprintf(" of message %d", f.Part)
	}
	switch {
	case f.Every > 0:
		text += ", in steady traffic"
	case f.Messages > 1:
		text += fmt.Sprintf(", with %d messages at once", f.Messages)
	}
	switch {
	case f.NewGroup:
		text += ", in a new consumer group"
	case f.Fresh && f.Messages > 1:
		text += ", in a new instance"
	}
	if f.Halt.SlowPublish {
		text += ", while a publish is slow"
	}
	if f.Then.Before != "" {
		text += ", and another during the recovery"
	}
	switch f.Halt.Kind() {
	case fault.KillTwin:
		text += ", after which two instances start"
	case fault.LateRestart:
		text += ", with a late restart"
	case fault.OutageKill:
		text += ", which ends in a crash"
	}
	return text
}
