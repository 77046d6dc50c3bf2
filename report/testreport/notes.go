package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// sentences collects the texts whose conditions hold.
type sentences []string

func (s *sentences) add(applies bool, format string, args ...any) {
	if applies {
		*s = append(*s, fmt.Sprintf(format, args...))
	}
}

func (s *sentences) list(name string, items []string) {
	s.add(len(items) > 0, "%s: %s", name, strings.Join(items, ", "))
}

// BaselineFailed reports whether the test has ended with a failed baseline run.
func (t *Test) BaselineFailed() bool {
	return len(t.Findings) == 1 && t.Findings[0].Outcome != evidence.Once
}

// Notes returns observations about the program and the set-up.
func (t *Test) Notes() []string {
	p, c, failed := &t.History.Profile, &t.History.Course, t.BaselineFailed()
	var s sentences
	s.add(c.Others > 0, "%d delivered messages had none of this test's numbers; "+
		"keep {n} readable, and give the test an empty %s of its own", c.Others, p.Source.Noun)
	s.add(failed && t.Findings[0].Cause == verdict.CauseRejected,
		"the program rejects messages without any fault; check that --message is what the program expects")
	s.add(p.Rhythm.TooLow,
		"the program commits an offset that is one too low: each start gets the latest message again")
	s.add(p.Process.Stubborn, "%s does not end the program: mqlab kills it after %s (seen at least once)",
		p.StopSignal(), cmp.Or(p.Process.Grace, timing.Grace))
	s.add(p.Subscription.Unread > 0,
		"the program assigns itself %d of the topic's %d partitions, so mqlab sends only there",
		p.Subscription.Partitions, p.Subscription.Partitions+p.Subscription.Unread)
	for _, server := range c.Refused {
		s.add(true, "mqlab refused a connection to %s; if that server is for tests, add --reach %[1]s", server)
	}
	s.add(c.Refused != nil && p.Jobs.Server == "", "if that server has the queue, let --server stand in for it on the same port")
	s.add(!p.Clock.Skips && p.Jobs.Server != "",
		"mqlab has waited in real time, up to %s for each lease (--wait), because %s", p.Clock.Wait, p.Clock.Why)
	s.add(c.Supplied != nil, "mqlab has created what the program uses and does not declare: %s; "+
		"check the spelling, and that another service declares it", strings.Join(c.Supplied, ", "))
	s.add(c.Remark != "", "%s", c.Remark)
	s.add(c.Averted != "", "%s", history.Averted(c.Averted))
	s = append(s, outageNotes(t.History)...)
	for _, update := range emptyUpdates(p) {
		s.add(true, "%s changed no row in the baseline run, so the test cannot judge it; "+
			"if it should change one, check --message or create the row with --seed", update)
	}
	return append(s, stateNotes(t.History)...)
}

// emptyUpdates returns the updates on a message's path whose table has never changed, as when the message names an
// unknown account. Repeating or skipping them leaves no trace.
func emptyUpdates(p *history.Profile) (updates []string) {
	covered := map[string]bool{}
	for _, m := range slices.Concat(p.One, p.Many) {
		if _, table := units.Table(m); m.Changes() && !m.Unchanged {
			covered[table] = true
		}
	}
	for _, m := range p.One {
		if verb, table := units.Table(m); verb == "UPDATE" && m.Unchanged && m.Works() && !m.Chore && !covered[table] {
			updates, covered[table] = append(updates, verb+" "+table), true
		}
	}
	return updates
}

// guesses returns the engine's conclusions about the program that may be wrong, each with its effect.
func guesses(p *history.Profile) []string {
	g := p.Guesses
	var s sentences
	s.add(p.Rhythm.Period > 0, "If a timer sends the acks, its period is at most %s. "+
		"Some faults hold a write for that long.", max(time.Millisecond, p.Rhythm.Period.Round(time.Millisecond)))
	s.add(p.Jobs.Unnumbered, "The jobs do not show their numbers, so mqlab assumes that they arrive in the order of their sending. "+
		"A reason may describe another job of the same fault.")
	s.add(g.Deferred, "Some work needs a restart, because the baseline run ended with missing messages.")
	s.add(g.Exclusive, "The program locks its data, because a probe worked only while the program was down.")
	s.add(g.OwnOffsets, "The program keeps its own offsets, because it went on after uncommitted messages.")
	return s
}

// describe returns a text such as `acked one by one, 0.2 s to subscribe`.
func describe(p *history.Profile) string {
	r, prefetch := p.Rhythm, p.Subscription.Prefetch
	mode := fmt.Sprintf("acked, with a prefetch of %d", prefetch)
	switch {
	case p.Source.OnlyRequests:
		return fmt.Sprintf("answered, %.1f s to listen", p.Startup.Seconds())
	case p.Source.Jobs:
		return fmt.Sprintf("fetched from %s, %.1f s to start", p.Jobs.Server, p.Startup.Seconds())
	case p.Subscription.AutoAck:
		mode = "never acked (auto-ack)"
	case r.TooLow:
		mode = "committed up to the last message but one"
	case r.Silent:
		mode = "not committed to the broker"
	case r.Lags:
		mode = "committed after several messages"
	case r.Timed:
		mode = fmt.Sprintf("acked within %.0f s, as if by a timer", r.Period.Seconds())
	case prefetch == 1:
		mode = "acked one by one"
	case prefetch == 0:
		mode = "acked, without a prefetch limit"
	}
	return fmt.Sprintf("%s, %.1f s to subscribe", mode, p.Startup.Seconds())
}

// stateNotes names the places that were not compared.
func stateNotes(h *history.History) (s sentences) {
	s.add(h.State.Erased != nil, "%s", history.ErasedByRestart(h.State.Erased))
	for _, gap := range h.State.Gaps {
		ignore, was := source.Shell("--ignore", gap.Place), "was"
		if to, isEvent := strings.CutPrefix(gap.Place, history.EventsTo); isEvent {
			ignore, was = source.Shell("--ignore-events", to), "were"
		}
		switch {
		case gap.Probed:
		case gap.Unread:
			s.add(true, "mqlab could not read %s: %s; if %s holds no work, add %s", gap.Place, gap.Why, gap.Place, ignore)
		case gap.Step != "":
			s.add(true, "mqlab would not notice the loss of %s: %s; if that loss is harmless, add %s", stepName(h, gap), gap.Why, ignore)
		case gap.Log:
			s.add(true, "%s was not compared: %s; if it is only that, add %s", gap.Place, gap.Why, ignore)
		case gap.Wait > 0:
			s.add(true, "%s %s not compared: %s; add --wait %s, or %s if that is no work for a message", gap.Place, was, gap.Why, roughly(gap.Wait), ignore)
		case gap.Work:
			s.add(true, "check %s: %s; mqlab cannot tell whether that only records the failure", gap.Place, gap.Why)
		case gap.Differs:
			s.add(true, "check %s: %s; if that is harmless, add %s", gap.Place, gap.Why, ignore)
		default:
			s.add(true, "%s %s not compared: %s; if that is intended, add %s", explained(gap.Place), was, gap.Why, ignore)
		}
	}
	s.add(h.State.Exempt != nil, "the job queue's own records were not compared: %s", strings.Join(h.State.Exempt, ", "))
	return s
}

// explained tells the reader that a place such as session:#:cart stands for many keys or files.
func explained(place string) string {
	if strings.Contains(place, "#") {
		return place + " (# stands for any number or ID)"
	}
	return place
}

// stepName names the step of a gap, with its line if that is known.
func stepName(h *history.History, gap history.Gap) string {
	if line := h.LineAt(gap.Position); line != "" {
		return fmt.Sprintf("the step %q at %s", gap.Step, line)
	}
	return fmt.Sprintf("the step %q", gap.Step)
}

// outageNotes says how long the outages have lasted, where that is not the usual minute.
func outageNotes(h *history.History) (s sentences) {
	var covered []time.Duration
	for i, trial := range h.Trials {
		kind := trial.FaultKind()
		if kind.Trouble != fault.Absence || trial.Span.Ended.IsZero() || trial.Outage == 0 {
			continue
		}
		if kind != fault.ExtendedOutage {
			s.add(trial.Outage < kind.Lasts, "%q lasted only %s, because time could not skip; --outage %s tries the whole outage",
				trial.Fault.Name, roughly(trial.Outage), roughly(kind.Lasts))
			continue
		}
		covered = append(covered, trial.Outage)
		if first := slices.IndexFunc(h.Messages, func(m history.Message) bool { return m.Trial == i }); first >= 0 {
			place := h.Messages[first].Place
			s.add(place.Name != "" && !place.Returns, "after an outage of %s, the program sets a message aside in %s", roughly(trial.Retried), place.Name)
		}
	}
	if covered != nil {
		s.add(true, "the longest outage lasted %s", roughly(slices.Max(covered)))
	}
	return s
}

func logsOf(h *history.History) (files []string) {
	for _, gap := range h.State.Gaps {
		if gap.Log {
			files = append(files, gap.Place)
		}
	}
	return files
}
