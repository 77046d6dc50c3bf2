package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func inSQL(operation string) moment.Moment {
	return moment.Moment{Verb: moment.Send, Target: "db", Operation: operation, SQL: true, Reads: strings.HasPrefix(operation, "SELECT")}
}

func inRedis(command string) moment.Moment {
	return moment.Moment{Verb: moment.Send, Target: "cache", Text: command, Title: command, Redis: true}
}

// followed gives the fault of a saved history a path, and its message the writes before and after a redelivery.
func followed(t *testing.T, name string, path, before, after moment.Line) *history.History {
	t.Helper()
	h := loadHistory(t, name)
	handling := func(instance int, parts ...moment.Line) moment.Line {
		l := slices.Concat(append([]moment.Line{{{Verb: moment.Delivery}}}, parts...)...)
		for i := range l {
			l[i].Instance, l[i].Numbers = instance, []string{h.Messages[1].Number}
		}
		return l
	}
	ack := moment.Line{{Verb: moment.Ack}}
	h.Profile.One, h.Trials[1].Where = handling(1, path, ack), "after a write"
	h.Trials[1].Timeline = history.Timeline{Work: handling(1, before), Recovery: handling(2, after, ack), Followed: true}
	return h
}

func TestAdviceFitsTheStores(t *testing.T) {
	seen, paid := inSQL("INSERT INTO seen"), inSQL("INSERT INTO paid")
	call := moment.Moment{Verb: moment.Send, Target: "index", Text: "PUT /orders"}
	for _, c := range []struct {
		history             string
		path, before, after moment.Line
		want                string
	}{
		{"skipped", moment.Line{seen, paid}, moment.Line{seen}, nil, "in one transaction"},
		{"skipped", moment.Line{seen, call}, moment.Line{seen}, nil, "do the call also when"},
		{"skipped", moment.Line{inRedis("SET"), inRedis("INCR")}, moment.Line{inRedis("SET")}, nil, "one Lua script"},
		{"skipped", moment.Line{inRedis("SET"), paid}, moment.Line{inRedis("SET")}, nil, `move the step "SET" to the end`},
		{"skipped", moment.Line{paid}, moment.Line{paid}, moment.Line{paid}, "let the second write store the same values"},
		{"redone", moment.Line{paid}, moment.Line{paid}, moment.Line{paid}, "unique key in the same transaction"},
		{"redone", moment.Line{inRedis("INCR"), seen}, moment.Line{inRedis("INCR")}, moment.Line{inRedis("INCR"), seen}, "SET NX"},
	} {
		if f := Findings(followed(t, c.history, c.path, c.before, c.after))[1]; !strings.Contains(f.Advice, c.want) {
			t.Errorf("the advice for %v is %q, want %q", c.path, f.Advice, c.want)
		}
	}
}

func TestAChangedValueIsNoSkippedRedelivery(t *testing.T) {
	write := moment.Line{inSQL("INSERT INTO labels")}
	if f := Findings(followed(t, "skipped", write, write, write))[1]; f.Cause != "redone" || f.Outcome != skipped.outcome {
		t.Errorf("the finding is %+v", f)
	}
}

func TestARaceGetsALockInsteadOfTheCheckThatItHas(t *testing.T) {
	h := loadHistory(t, "total-repeated")
	h.Profile.One = moment.Line{inSQL("SELECT FROM accounts"), inSQL("UPDATE accounts SET balance")}
	h.Trials[1].Kind, h.Trials[1].Overlapped = fault.Pause.ID, true
	if f := Findings(h)[1]; !strings.Contains(f.Advice, "lock the row of accounts") {
		t.Errorf("the advice is %q", f.Advice)
	}
	later := moment.Moment{Verb: "write", Target: "ledger.csv"}
	h.Profile.One, h.Trials[1].Before = append(h.Profile.One, later), &later
	if f := Findings(h)[1]; !strings.HasPrefix(f.Advice, "lock the file") {
		t.Errorf("the advice for a race after that update is %q", f.Advice)
	}
}

func TestIgnoreIsNotOfferedForTheWork(t *testing.T) {
	if f := Findings(loadHistory(t, "total-repeated"))[1]; strings.Contains(f.Advice, "--ignore") {
		t.Errorf("the advice for a doubled balance is %q", f.Advice)
	}
}

func TestTwoInstancesThatBothCallAreARaceUnlessTheCallHasAKey(t *testing.T) {
	h := loadHistory(t, "post-repeated")
	h.Trials[1].Kind, h.Messages[1].Work.Raced = fault.Pause.ID, true
	if f := Findings(h)[1]; f.Cause != postRepeated.word || !strings.Contains(f.Advice, "idempotency key") {
		t.Errorf("with different keys, the finding is %+v", f)
	}
	work := &h.Messages[1].Work
	for i := range work.Posts {
		work.Posts[i].Key = 0
	}
	work.Posts = append(work.Posts, history.Post{Server: "another", Line: work.Posts[0].Line, Key: 1})
	if f := Findings(h)[1]; f.Cause != raced.word || !strings.Contains(f.Reason, "POST /charges was sent") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAdviceDoesNotGuessTheMissingStep(t *testing.T) {
	seen, paid := inSQL("INSERT INTO seen"), inSQL("INSERT INTO paid")
	for want, path := range map[string]moment.Line{
		"make these writes in one transaction": {seen, paid},
		"":                                     {seen, paid, {Verb: moment.Send, Target: "index", Text: "PUT /orders"}},
	} {
		h := followed(t, "skipped", path, nil, nil)
		h.Trials[1].Timeline = history.Timeline{}
		if got, _, _ := strings.Cut(Findings(h)[1].Advice, ";"); got != want {
			t.Errorf("the advice for %v is %q, want %q", path, got, want)
		}
	}
}

func TestTheReasonTellsEqualStepsApart(t *testing.T) {
	commit := moment.Moment{Verb: "remove", Target: "ledger.db", Text: "COMMIT"}
	f := Findings(followed(t, "skipped", moment.Line{commit, commit}, moment.Line{commit}, nil))[1]
	if want := `without the step "COMMIT ledger.db" (no. 2)`; !strings.HasSuffix(f.Reason, want) {
		t.Errorf("the reason is %q, want %q", f.Reason, want)
	}
}

func TestAUniqueKeyIsNoAdviceForARacedCall(t *testing.T) {
	call, mark := moment.Moment{Verb: moment.Send, Target: "psp", Text: "POST /charges"}, inSQL("INSERT INTO seen")
	h := followed(t, "raced", moment.Line{call, mark}, moment.Line{call, mark}, moment.Line{call})
	if f := Findings(h)[1]; !strings.Contains(f.Advice, "claim it in one atomic step") {
		t.Errorf("the advice is %q", f.Advice)
	}
}

func TestAnEmptiedFileIsNoStaleLock(t *testing.T) {
	h := loadHistory(t, "crash-loop")
	trial := &h.Trials[1]
	trial.After, trial.Where, trial.Before = "truncate cursor", "before write cursor", &moment.Moment{Verb: "write", Target: "cursor"}
	if f := Findings(h)[1]; !strings.Contains(f.Advice, "rename") {
		t.Errorf("the advice is %q", f.Advice)
	}
}

func TestAStallUnderATimerNamesTheTimeout(t *testing.T) {
	h := loadHistory(t, "timer-commit")
	h.Trials[1].Stalled = time.Second
	if f := Findings(h)[1]; f.Cause != timerCommit.word || !strings.Contains(f.Advice, "timeout") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAnEncryptedRequestIsNoSecondWrite(t *testing.T) {
	request := moment.Line{{Verb: moment.Send, Target: "db", Encrypted: 90}}
	if f := Findings(followed(t, "skipped", request, request, request))[1]; f.Cause != skipped.word {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAnAbandonedMessageIsNotGivenTheGapOfAnother(t *testing.T) {
	h := loadHistory(t, "abandoned")
	h.Trials[1].Fault.Messages = 6
	if f := Findings(h)[1]; f.Cause != abandoned.word || strings.Contains(f.Reason, "between") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAQueueThatTheBrokerNamesNeedsAName(t *testing.T) {
	r := remedy{profile: new(history.Profile), trial: new(history.Trial)}
	for queue, want := range map[string]bool{"parcels": false, message.Alias(message.Route{Exchange: "parcels"}): true} {
		r.profile.Source.Name = queue
		if advice := r.fit(advice{usual: queueDeleted.advice, remedy: queueDeleted.remedy}); strings.Contains(advice, "a fixed name") != want {
			t.Errorf("%s: %s", queue, advice)
		}
	}
}

func TestAStoredMessageWasNotAcknowledgedTooEarly(t *testing.T) {
	stored, taken := inSQL("INSERT INTO inbox"), inSQL("DELETE FROM inbox")
	before := moment.Line{stored, {Verb: moment.Ack}, taken}
	h := followed(t, "abandoned", append(before, inSQL("INSERT INTO paid")), before, nil)
	trial := &h.Trials[1]
	h.Profile.One = h.Profile.One[:len(h.Profile.One)-1] // the only ack precedes the late work
	trial.Fault.Messages, trial.After, trial.Timeline.Recovery = 6, "", nil
	if f := Findings(h)[1]; f.Cause != abandoned.word {
		t.Errorf("the finding is %+v", f)
	}
}

func TestASlowCallIsBlamedOnItsLease(t *testing.T) {
	call := moment.Line{{Verb: moment.Send, Target: "bank", Text: "POST /charges"}}
	h := followed(t, "redone", call, call, call)
	post := history.Post{Server: "bank", Line: "POST /charges", Probed: true}
	h.Trials[1].Held, h.Messages[1].Work.Posts = time.Second, []history.Post{post, post}
	f := Findings(h)[1]
	if f.Cause != overran.word || !strings.HasSuffix(f.Advice, "(the lease is now 1s)") || strings.Contains(f.Advice, "database") {
		t.Errorf("the cause is %s, and the advice %q", f.Cause, f.Advice)
	}
}

func TestATimerMayCommitARedeliveryBeforeItsWork(t *testing.T) {
	h := loadHistory(t, "acked-early-after-a-handover")
	want := Findings(h)[1].Cause
	h.Profile.One = moment.Line{{Verb: moment.Delivery}, inSQL("INSERT INTO paid"), {Verb: moment.Ack}}
	h.Profile.Rhythm.Period = 200 * time.Millisecond
	if got := Findings(h)[1].Cause; got != want {
		t.Errorf("the cause is %s, want %s", got, want)
	}
}

func TestAHalfDoneMessageNeedsMoreThanAnAck(t *testing.T) {
	deleted, evicted := inSQL("DELETE FROM products"), inRedis("DEL")
	h := followed(t, "circles", moment.Line{deleted, evicted}, moment.Line{deleted}, nil)
	f := Findings(h)[1]
	if !strings.Contains(f.Advice, `move the step "DELETE products" to the end`) || !strings.Contains(f.Advice, "then acknowledge") {
		t.Errorf("the advice is %q", f.Advice)
	}
}

func TestABaselineRunNamesTheMissingAck(t *testing.T) {
	h := loadHistory(t, "hangs")
	first := &h.Messages[0]
	h.Trials, h.Messages = h.Trials[:1], h.Messages[:1]
	h.Course.Stage = history.Baseline
	h.Trials[0].Stall = &history.Stall{Waited: time.Minute, Owed: []string{first.Number}}
	first.Ending, first.Deliveries, first.Work.Began = history.Unsettled, 1, "COMMIT"
	if f := Findings(h)[0]; f.Fails() || !strings.Contains(f.Reason, "(COMMIT), but has not acknowledged it") {
		t.Errorf("the finding is %+v", f)
	}
}

func TestAJobThatARunningWorkerKeepsIsStuck(t *testing.T) {
	h := loadHistory(t, "never-returned")
	h.Trials[0].Shown, h.Trials = h.Trials[1].Shown, h.Trials[:1]
	h.Profile.One = append(h.Profile.One, moment.Moment{Verb: moment.Send, Chore: true})
	for i := range h.Messages {
		h.Messages[i].Trial, h.Messages[i].Work.Orphaned = 0, false
	}
	if f := Findings(h)[0]; f.Cause != hangs.word || f.Advice != "" {
		t.Errorf("the finding is %+v", f)
	}
}
