package testreport

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/blame"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// historyOf returns a path whose steps after the delivery come from the lines 1, 2 and so on.
func historyOf(steps string) *history.History {
	h := &history.History{Setup: history.Setup{Probes: []history.Probe{{Text: "SELECT id FROM paid"}}}, Messages: []history.Message{{ID: "m", Number: "7", Trial: 1}}}
	h.Profile.One = moment.Line{{Verb: moment.Delivery}}
	for i, text := range strings.Split(steps, "; ") {
		m := moment.Moment{Verb: moment.Send, Operation: text, Own: true, Reads: strings.HasPrefix(text, "SELECT")}
		if slices.Contains([]string{moment.Delivery, moment.Ack, moment.Publish}, text) {
			m = moment.Moment{Verb: text}
		}
		m.Numbers = []string{"7"}
		h.Profile.One = append(h.Profile.One, m)
		h.Sites = append(h.Sites, history.Site{Moments: []int{i + 1}, Frames: []moment.Frame{{File: "a", Line: i + 1}}})
	}
	return h
}

// replay returns some moments of the path as those of a message at an instance.
func replay(h *history.History, number string, instance int, positions ...int) (l moment.Line) {
	for _, i := range positions {
		m := h.Profile.One[i]
		m.Numbers, m.Instance = []string{number}, instance
		l = append(l, m)
	}
	return l
}

// harm adds a trial that has harmed its only message, and returns the findings. The last moment of work is the struck one.
func harm(h *history.History, kind *fault.Kind, work, recovery moment.Line, outcome evidence.Outcome, cause string) []evidence.Finding {
	trial := history.Trial{Kind: kind.ID, Where: "before a step", Timeline: history.Timeline{Work: work, Recovery: recovery, Followed: true}}
	if len(work) > 0 {
		trial.Before = &work[len(work)-1]
	}
	h.Trials = []history.Trial{{}, trial}
	failure := evidence.Finding{Outcome: outcome, Cause: cause, Probe: "SELECT id FROM paid", Messages: []evidence.Handled{{ID: "m", Outcome: outcome}}}
	return []evidence.Finding{{}, failure}
}

// tell blames and explains some findings, as a test does when it is over.
func tell(h *history.History, findings []evidence.Finding) []*report.Story {
	blame.Assign(h, findings)
	return Stories(h, findings)
}

func textOf(s *report.Story) string {
	text := fmt.Sprint(s.Title, " at ", s.Place)
	for _, r := range s.Comparison.Rows {
		text += fmt.Sprintf("\n%s|%s|%s%s", report.ShortPlace(r.Place), r.Left, r.Right, r.Event)
	}
	return text
}

func TestTheLineOfEachKindOfDefect(t *testing.T) {
	const lost, duplicated = evidence.Lost, evidence.Duplicated
	for _, c := range []struct {
		path    string
		kind    *fault.Kind
		before  int
		outcome evidence.Outcome
		cause   string
		want    string
	}{
		{"INSERT INTO seen; INSERT INTO paid; ack", fault.Kill, 2, lost, "skipped", "a:1, done [a:1], not reached [a:2]"},
		{"ack; INSERT INTO seen; INSERT INTO paid", fault.Kill, 3, lost, "acked-early", "a:1, done [a:1], not reached [a:3]"},
		{"INSERT INTO seen; INSERT INTO paid; ack", fault.FailWrite, 2, lost, "error-swallowed", "a:2, failed [a:2]"},
		{"INSERT INTO paid; publish; ack", fault.Kill, 3, duplicated, "redone", "a:1, done [a:2], not reached [a:3], ran again [a:1]"},
		{"SELECT FROM users; SELECT FROM paid; UPDATE paid SET sum", fault.Twin, 0, lost, "overwritten", "a:2, read [a:2], wrote [a:3]"},
		{"INSERT INTO seen; INSERT INTO paid; DELETE FROM seen; ack", fault.Kill, 4, duplicated, "marker-deleted", "a:3, removed [a:3], ran again [a:1]"},
		// Amid several messages, either insert may have been struck.
		{"INSERT INTO paid; INSERT INTO paid; ack", fault.Kill, 2, lost, "skipped", "<nil>"},
	} {
		h := historyOf(c.path)
		trial := history.Trial{Kind: c.kind.ID, Where: "somewhere", Before: &h.Profile.One[c.before]}
		trial.Fault.Messages = 6
		h.Trials = []history.Trial{{}, trial}
		failure := evidence.Finding{Outcome: c.outcome, Cause: c.cause, Probe: "SELECT id FROM paid", About: &evidence.About{Marker: "seen"}, Messages: []evidence.Handled{{ID: "m", Outcome: c.outcome}}}
		s := tell(h, []evidence.Finding{{}, failure})[1]
		got := fmt.Sprint(s.Place)
		for _, step := range s.Steps {
			if !step.Gap {
				got += fmt.Sprint(", ", step.State, " ", step.Frames)
			}
		}
		if got != c.want {
			t.Errorf("%s in %q: %s, want %s", c.cause, c.path, got, c.want)
		}
	}
}

func TestTheLineInALifeCycle(t *testing.T) {
	for _, c := range []struct {
		cause    string
		sequence []int
		want     string
	}{
		{"error-swallowed", []int{1, 2}, "a:3"},
		{"erased", []int{1, 2, 1}, "a:1"},
		{"out-of-order", []int{2, 1}, "<nil>"},
	} {
		h := historyOf("UPDATE paid SET state; ack; UPDATE paid SET state; ack")
		h.Profile.One[3].Part, h.Profile.One[4].Part, h.Messages[0].Sequence = 1, 1, c.sequence
		trial := history.Trial{Kind: fault.FailWrite.ID, Where: "somewhere", Before: &h.Profile.One[3]}
		trial.Fault.Messages, trial.Fault.Part = 6, 2
		h.Trials = []history.Trial{{}, trial}
		failure := evidence.Finding{Outcome: evidence.Lost, Cause: c.cause, Probe: "SELECT id FROM paid", Messages: []evidence.Handled{{ID: "m", Outcome: evidence.Lost}}}
		if got := fmt.Sprint(tell(h, []evidence.Finding{{}, failure})[1].Place); got != c.want {
			t.Errorf("%s: %s, want %s", c.cause, got, c.want)
		}
	}
}

// The fault strikes at the ack of one message, while another message has only been stored.
func TestTheStepsAreThoseOfTheHarmedMessage(t *testing.T) {
	h := historyOf("INSERT INTO paid; publish; ack")
	of := func(number string, instance int, positions ...int) moment.Line {
		return replay(h, number, instance, positions...)
	}
	trial := history.Trial{Kind: fault.Kill.ID, Where: "before ack", Before: &of("6", 1, 3)[0]}
	trial.Fault.Messages, trial.Timeline.Followed = 6, true
	trial.Timeline.Work, trial.Timeline.Recovery = slices.Concat(of("6", 1, 0, 1), of("7", 1, 0, 1), of("6", 1, 2, 3)), of("7", 2, 0, 3)
	h.Trials = []history.Trial{{}, trial}
	failure := evidence.Finding{Outcome: evidence.Lost, Cause: "event-lost", Messages: []evidence.Handled{{ID: "m", Outcome: evidence.Lost}}}
	s := tell(h, []evidence.Finding{{}, failure})[1]
	got := textOf(s)
	const want = `a crash between the write and the publish loses an event at a:1
a:1|INSERT paid|INSERT paid
||crash; the message comes again
a:2|publish|(left out)
a:3|ack|ack`
	if got != want {
		t.Errorf("the story is\n%s\nwant\n%s", got, want)
	}

	h.Trials[1].Timeline = history.Timeline{} // as in the history of an earlier release
	if s = tell(h, []evidence.Finding{{}, failure})[1]; s.Comparison != nil || len(s.Steps) > 0 {
		t.Errorf("the steps of the other message are shown: %+v", s)
	}
}

func TestAWrapperGivesWayToTheHandlerAlsoBehindASecondOne(t *testing.T) {
	h := historyOf("INSERT INTO seen; INSERT INTO paid; INSERT INTO log")
	for i, repository := range []string{"orders", "orders", "audit"} {
		h.Sites[i].Frames = append([]moment.Frame{{File: "base", Line: 7}, {File: repository, Line: 3}}, h.Sites[i].Frames...)
	}
	if got := fmt.Sprint(Located(h)[2].Stack[0], Located(h)[3].Stack[0]); got != "a:2 audit:3" {
		t.Errorf("the inserts come from %s", got)
	}
}

func TestAWrapperGivesWayToItsCaller(t *testing.T) {
	h := historyOf("INSERT INTO seen; INSERT INTO paid")
	for i, s := range h.Sites {
		h.Sites[i].Frames = append([]moment.Frame{{File: "db", Line: 7}}, s.Frames...)
	}
	if got := fmt.Sprint(Located(h)[2].Stack); got != "[a:2]" {
		t.Errorf("the second insert comes from %s", got)
	}
}

func TestASeriesOfAttemptsIsShownOnce(t *testing.T) {
	h := historyOf("INSERT INTO paid; ack")
	recovery := replay(h, "7", 2, 0, 0, 0, 1, 0, 1, 0, 1, 0, 1)
	const want = `a crash between the write and the ack leaves the program stuck at a:2
a:1|INSERT paid|INSERT paid
||crash; the message comes again (3 times)
a:1||INSERT paid (again)
||the message comes again
||and so on, for 3 rounds
a:2|ack|`
	if got := textOf(tell(h, harm(h, fault.Kill, replay(h, "7", 1, 0, 1, 2), recovery, evidence.Stuck, "circles"))[1]); got != want {
		t.Errorf("the story is\n%s\nwant\n%s", got, want)
	}
}

func TestAMessageThatComesTooEarlyIsBlamedIfItHasChangedNothing(t *testing.T) {
	h := historyOf("INSERT INTO paid; ack; delivery; UPDATE paid SET state; ack")
	h.Profile.One[3].Within, h.Profile.One[5].Within, h.Messages[0].Sequence = "refunds", "refunds", []int{2, 1}
	got := textOf(tell(h, harm(h, fault.Swap, nil, replay(h, "7", 1, 3, 5, 0, 1, 2), evidence.Lost, "out-of-order"))[1])
	if !strings.Contains(got, "leaves a wrong final state at a:4\n") || !strings.Contains(got, "gets message 2") {
		t.Errorf("the story is\n%s", got)
	}
}

func TestALateMessageIsBlamedIfItHasWrittenLast(t *testing.T) {
	h := historyOf("UPDATE paid SET state; ack; delivery; UPDATE paid SET refund; ack")
	h.Profile.One[3].Within, h.Profile.One[5].Within, h.Messages[0].Sequence = "refunds", "refunds", []int{2, 1}
	h.Profile.One[3].Part, h.Profile.One[4].Part, h.Profile.One[5].Part = 1, 1, 1
	s := tell(h, harm(h, fault.Kill, nil, replay(h, "7", 1, 3, 4, 5, 0, 1, 2), evidence.Lost, "out-of-order"))[1]
	if fmt.Sprint(s.Place) != "a:1" {
		t.Errorf("got %s", textOf(s))
	}
}

func TestALateMessageIsBlamedInsideItsTransaction(t *testing.T) {
	h := historyOf("UPDATE paid SET state; COMMIT; ack; delivery; UPDATE paid SET refund; COMMIT; ack")
	one := h.Profile.One
	for i := range one {
		if i >= 4 {
			one[i].Part, one[i].Within = 1, "refunds"
		}
		if one[i].Verb == moment.Send {
			one[i].SQL, one[i].Unit = true, 1+one[i].Part
		}
		one[i].InTransaction = strings.HasPrefix(one[i].Operation, "UPDATE")
	}
	h.Messages[0].Sequence = []int{2, 1}
	s := tell(h, harm(h, fault.Kill, nil, replay(h, "7", 1, 4, 5, 6, 7, 0, 1, 2, 3), evidence.Lost, "out-of-order"))[1]
	if fmt.Sprint(s.Place) != "a:1" {
		t.Errorf("got %s", textOf(s))
	}
}

func TestABatchIsComparedWithItsMessagesOneByOne(t *testing.T) {
	h := historyOf("UPDATE paid SET sum; ack")
	h.Trials = []history.Trial{{Comparison: new(history.Comparison), Totals: []history.Difference{{Place: "paid.sum", Want: "6", Got: "4"}}}}
	s := tell(h, []evidence.Finding{{Fault: "baseline run", Outcome: evidence.Lost}})[0]
	if !strings.Contains(s.Title, "arrive together") || strings.Contains(s.DiffTitle(), "fault") {
		t.Errorf("%s: %s", s.Title, s.DiffTitle())
	}
	h.Trials[0].Comparison.Erratic = true
	if s = tell(h, []evidence.Finding{{Fault: "baseline run", Outcome: evidence.Lost}})[0]; strings.Contains(s.Title+s.DiffTitle(), "together") {
		t.Errorf("two references are told as %s: %s", s.Title, s.DiffTitle())
	}
}

func TestALostUpdateIsBlamedAlthoughOtherTablesDifferToo(t *testing.T) {
	h := historyOf("SELECT FROM credit; SELECT FROM debits; INSERT INTO debits; UPDATE credit SET sum; ack")
	findings := harm(h, fault.Twin, nil, nil, evidence.Lost, "overwritten")
	h.Trials[1].Totals = []history.Difference{{Place: "credit.sum"}, {Place: "debits"}}
	if s := tell(h, findings)[1]; fmt.Sprint(s.Place) != "a:1" {
		t.Errorf("the line is %s", s.Place)
	}
}

func TestAWriteThatHasOvertakenItsPublishIsBlamed(t *testing.T) {
	h := historyOf("publish; DELETE FROM outbox; ack")
	findings := harm(h, fault.Kill, replay(h, "7", 1, 0, 2, 1), nil, evidence.Lost, "event-lost")
	h.Trials[1].After = h.Profile.One[2].Label()
	if s := tell(h, findings)[1]; fmt.Sprint(s.Place) != "a:2" {
		t.Errorf("got %s", textOf(s))
	}
}

func TestTheLineThatACausePointsTo(t *testing.T) {
	const lost, stuck = evidence.Lost, evidence.Stuck
	for name, c := range map[string]struct {
		kind           *fault.Kind
		work, recovery []int
		outcome        evidence.Outcome
		cause          string
		evidence       func(*history.Trial)
		want           string
	}{
		"an ack at a shutdown": {fault.Term, []int{0, 1}, []int{2}, lost, "acked-at-stop", nil, "a:2"},
		"a loop that has ended": {fault.IdleOutage, nil, []int{0, 1, 2}, stuck, "loop-ended", func(t *history.Trial) {
			t.Timeline.Recovery = append(t.Timeline.Recovery, moment.Moment{Verb: moment.Send, Operation: "INSERT INTO paid", Numbers: []string{"7"}, Instance: 2})
		}, "a:3"},
		"a refused commit":         {fault.RefuseCommit, []int{0, 1, 2}, nil, stuck, "hangs", func(t *history.Trial) { t.Stall = &history.Stall{} }, "a:2"},
		"a write that has stalled": {fault.Kill, []int{0, 2, 1}, nil, lost, "acked-early", func(t *history.Trial) { t.Stalled = time.Second }, "a:1"},
		"a crash in the recovery": {fault.Kill, []int{0, 1, 2, 3}, nil, lost, "abandoned", func(t *history.Trial) {
			t.Again, t.Before = "before a step", &moment.Moment{Verb: moment.Send, Operation: "UPDATE inbox"}
		}, "<nil>"},
	} {
		h := historyOf("INSERT INTO inbox; ack; INSERT INTO paid")
		findings := harm(h, c.kind, replay(h, "7", 1, c.work...), replay(h, "7", 1, c.recovery...), c.outcome, c.cause)
		if c.evidence != nil {
			c.evidence(&h.Trials[1])
		}
		if got := fmt.Sprint(tell(h, findings)[1].Place); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestACommitThatEndsABlockGivesWayToItsStatement(t *testing.T) {
	for line, want := range map[int]string{3: "a:4", 5: "a:5"} {
		h := historyOf("DELETE FROM outbox; COMMIT; publish")
		h.Profile.One[1].InTransaction, h.Profile.One[1].Unit, h.Profile.One[2].Unit = true, 1, 1
		h.Sites[0].Frames[0].Line, h.Sites[1].Frames[0].Line = 4, line
		findings := harm(h, fault.Kill, replay(h, "7", 1, 0, 1, 2, 3), nil, evidence.Lost, "event-lost")
		if got := fmt.Sprint(tell(h, findings)[1].Place); got != want {
			t.Errorf("for a commit in line %d, the line is %s, want %s", line, got, want)
		}
	}
}

func TestTheHandlerIsNotBlamedForTheDuplicateOfASweeper(t *testing.T) {
	h := historyOf("INSERT INTO intents; ack")
	sweep := moment.Line{{Verb: moment.Send, Operation: "INSERT INTO paid", Numbers: []string{"7"}, Instance: 2}}
	for _, recovery := range []moment.Line{sweep, nil} { // the sweep may come when the fault is over
		if s := tell(h, harm(h, fault.Kill, replay(h, "7", 1, 0, 1, 2), recovery, evidence.Duplicated, "redone"))[1]; s.Place != nil {
			t.Errorf("the line is %s", s.Place)
		}
	}
}

func TestTheTitleNamesTheFaultAndTheHarm(t *testing.T) {
	for want, c := range map[string]struct {
		kind    *fault.Kind
		outcome evidence.Outcome
		cause   string
	}{
		"a start under a large backlog loses a message":                      {fault.Backlog, evidence.Lost, "overflowed"},
		"a cancelled consumer leaves the program stuck":                      {fault.Cancel, evidence.Stuck, "not-consuming"},
		"a restart of the broker leaves the program stuck":                   {fault.BrokerShutdown, evidence.Stuck, "not-consuming"},
		"a call without an answer leaves the program stuck":                  {fault.NeverAnswer, evidence.Stuck, "no-timeout"},
		"a crash between the write and the ack changes data beside the work": {fault.Kill, evidence.Duplicated, "bookkeeping"},
	} {
		h := historyOf("INSERT INTO paid; ack")
		if got := tell(h, harm(h, c.kind, replay(h, "7", 1, 0, 1, 2), nil, c.outcome, c.cause))[1].Title; got != want {
			t.Errorf("the title is %q, want %q", got, want)
		}
	}
}

func TestAJobThatIsDeletedFirstBlamesTheDeletion(t *testing.T) {
	h := historyOf("DeleteMessage; INSERT INTO paid")
	h.Profile.One[1].Chore, h.Messages[0].Work.Concluded = true, true
	if got := fmt.Sprint(tell(h, harm(h, fault.Kill, replay(h, "7", 1, 0, 2), nil, evidence.Lost, "never-returned"))[1].Place); got != "a:1" {
		t.Errorf("the line is %s", got)
	}
}

func TestTheGapAmidSeveralMessagesFollowsTheHarmedMessage(t *testing.T) {
	h := historyOf("DELETE FROM deferred; publish; INSERT INTO paid")
	findings := harm(h, fault.Kill, replay(h, "7", 1, 0, 1, 2), nil, evidence.Lost, "abandoned")
	h.Trials[1].Fault.Messages, h.Trials[1].After, h.Profile.One[3].Title = 6, "INSERT INTO paid", "INSERT INTO paid"
	if got := fmt.Sprint(tell(h, findings)[1].Place); got != "a:1" {
		t.Errorf("the line is %s", got)
	}
}

func TestARaceThroughAFunctionBlamesTheCheck(t *testing.T) {
	h := historyOf("SELECT FROM paid; CALL pay; ack")
	work := slices.Concat(replay(h, "7", 1, 0, 1), replay(h, "7", 2, 0, 1, 2), replay(h, "7", 1, 2))
	if got := fmt.Sprint(tell(h, harm(h, fault.Twin, nil, work, evidence.Duplicated, "raced"))[1].Place); got != "a:1" {
		t.Errorf("the line is %s", got)
	}
}

func TestTwoCopiesBlameTheCheckWhicheverTableDiffers(t *testing.T) {
	for _, tables := range [][]string{{"carts", "paid"}, {"paid", "carts"}, {"paid"}} {
		h := historyOf("SELECT FROM carts; INSERT INTO carts; INSERT INTO paid; ack")
		findings := harm(h, fault.Copy, replay(h, "7", 1, 0, 1, 2), replay(h, "7", 1, 0, 1, 2, 3, 3), evidence.Duplicated, "copied")
		about := new(evidence.About)
		findings[1].About = about
		for _, table := range tables {
			d := history.Difference{Place: table, Text: table + " has 2 rows"}
			h.Messages[0].Differences = append(h.Messages[0].Differences, d)
			about.Differences = append(about.Differences, evidence.Difference{Place: d.Place, Text: d.Text})
		}
		if got := fmt.Sprint(tell(h, findings)[1].Place); got != "a:1" {
			t.Errorf("with differences in %v, the line is %s", tables, got)
		}
	}
}

func TestAWriteOnABrokenConnectionIsASwallowedError(t *testing.T) {
	h := historyOf("INSERT INTO paid; ack")
	if got := tell(h, harm(h, fault.IdleOutage, nil, nil, evidence.Lost, "not-shown"))[1].Family; got != "error-swallowed" {
		t.Errorf("the family is %s", got)
	}
}

func TestTheRestartThatEndsAHangIsNotShown(t *testing.T) {
	h := historyOf("POST /charges")
	findings := harm(h, fault.NeverAnswer, replay(h, "7", 1, 0, 1), replay(h, "7", 2, 0, 1), evidence.Stuck, "no-timeout")
	h.Trials[1].Stall = &history.Stall{Unanswered: true}
	if got := textOf(tell(h, findings)[1]); strings.Contains(got, "restart") || !strings.Contains(got, "(no answer)") {
		t.Errorf("the story is\n%s", got)
	}
}

func TestFaultsThatMarkTheSameLineShareAGap(t *testing.T) {
	h := historyOf("ack; INSERT INTO paid")
	h.Sites = h.Sites[1:] // the ack has no line
	if s := tell(h, harm(h, fault.Kill, replay(h, "7", 1, 0, 1, 2), nil, evidence.Lost, "acked-early"))[1]; !slices.Contains(s.Gaps, "lost at a:2") {
		t.Errorf("the line is %s, and the gaps are %q", s.Place, s.Gaps)
	}
}

// The judge finds each cause here, so this also shows that it records the data that the line depends on.
func TestRewordingAReasonDoesNotMoveTheLine(t *testing.T) {
	for cause, c := range map[string]struct {
		path   string
		change func(*history.History)
		want   string
	}{
		"marker-deleted": {"INSERT INTO seen; INSERT INTO paid; ack; delivery; DELETE FROM seen; ack", func(*history.History) {}, "a:5"},
		"redone": {"INSERT INTO seen; INSERT INTO paid; INSERT INTO audit; ack", func(h *history.History) {
			h.Setup.Probes, h.Trials[1].Shown = nil, nil
			h.Messages[0].Differences = []history.Difference{{Place: "audit", Text: "audit has 2 rows, not 1", Surplus: true, Times: 2}}
		}, "a:3"},
		"post-repeated": {"INSERT INTO seen; POST /charges; ack", func(h *history.History) {
			post := history.Post{Line: "POST /charges", Probed: true}
			h.Messages[0].Work.Posts = []history.Post{post, post}
		}, "a:2"},
		"event-lost": {"INSERT INTO paid; publish; ack", func(h *history.History) {
			h.Profile.One[2].Target, h.Profile.Events, h.Trials[1].Shown[0]["7"] = "shipping", history.Events{"shipping": 1}, 1
			h.Messages[0].Differences = []history.Difference{{Place: history.EventsTo + "shipping", Whole: true}}
			h.Messages[0].Unsent = []history.Publication{{To: "shipping", Names: history.NamesOf("shipping", false), Unconfirmed: true}}
		}, "a:2"},
	} {
		h := historyOf(c.path)
		h.Course.Stage, h.Messages[0].Deliveries = history.Faults, 2
		h.Trials = []history.Trial{{}, {Kind: fault.Kill.ID, Where: "somewhere", Shown: []history.Counts{{"7": 2}}}}
		c.change(h)
		findings := verdict.Findings(h)
		if findings[1].Cause != cause {
			t.Fatalf("the finding is %+v, want %s", findings[1], cause)
		}
		for _, reason := range []string{findings[1].Reason, "it went wrong", "seen to be paid for nothing"} {
			findings[1].Reason = reason
			if got := fmt.Sprint(tell(h, findings)[1].Place); got != c.want {
				t.Errorf("%s with the reason %q: the line is %s, want %s", cause, reason, got, c.want)
			}
		}
	}
}

func TestAnErasingStartIsNotBlamedOnTheStruckStep(t *testing.T) {
	h := historyOf("INSERT INTO paid; ack")
	h.State.Erased = []string{"paid"}
	s := tell(h, harm(h, fault.FailWrite, replay(h, "7", 1, 0, 1), nil, evidence.Lost, "erased"))[1]
	if s.Place != nil || s.Comparison != nil || !strings.Contains(s.Title, "each start") {
		t.Errorf("the story is %+v", s)
	}
}
