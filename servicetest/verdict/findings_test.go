package verdict

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

const histories = "testdata/"

func loadHistory(t testing.TB, name string) *history.History {
	t.Helper()
	h, err := migrate.LoadHistory(histories + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// The history of a cause is named after the cause's word, and shows no other cause.
func TestEveryCauseHasAHistory(t *testing.T) {
	causes := []*cause{
		skipped, ackedEarly, committedEarly, timerCommit, startsAtLatest, startsLater, offsetTooHigh, unsubscribed,
		ackedAtStop, childStopped, workerLost, errorSwallowed, autoAck, discarded, misrouted, queueDeleted, expired,
		erased, eventLost, redone, uncommitted, offsetTooLow, eventRepeated, crashLoop, deaf, hangs, unanswered,
		circles, waiting, abandoned, overwritten, notShown, ackedUndone, lostWithMalformed, mixedFilters, effectMissed,
		transientEvent, transientQueue, renamed, raced, retried, multiplied, postRepeated, objected, disconnected,
		reordered, ghost, halfDone, copied, refusing, overran, neverReturned, parked, givenUp, deliveryLimit,
		totalRepeated, totalMissed, leftOver, invariantBroken, malformedAccepted,
	}
	if defined := countCauses(t); defined != len(causes)+1 { // rewritten shares the word of redone
		t.Errorf("causes.go has %d causes, and this test has %d", defined, len(causes))
	}
	fitted := map[*cause]bool{ // see remedy_test.go
		erased: true, redone: true, uncommitted: true, overran: true, totalRepeated: true, totalMissed: true, leftOver: true, effectMissed: true,
		raced: true, copied: true,
	}
	for _, c := range causes {
		t.Run(c.word, func(t *testing.T) {
			findings := Findings(loadHistory(t, c.word))
			failed := slices.DeleteFunc(findings[1:], func(f evidence.Finding) bool { return f.Outcome == evidence.Once })
			if len(failed) != 1 || findings[0].Outcome != evidence.Once {
				t.Fatalf("the findings are %+v, want a clean baseline run and a single failure", findings)
			}
			if f := failed[0]; f.Cause != c.word || f.Outcome != c.outcome || !fitted[c] && f.Advice != c.advice {
				t.Errorf("the finding is %+v, want %+v", f, c)
			}
		})
	}
}

func countCauses(t *testing.T) (n int) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "causes.go", nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for node := range ast.Preorder(file) {
		if _, ok := node.(*ast.CompositeLit); ok {
			n++
		}
	}
	return n
}

func TestAProgramThatAlwaysCommitsFirstIsToldSo(t *testing.T) {
	for _, ending := range []history.Ending{history.Acked, history.AckedStopping} {
		h := loadHistory(t, "committed-early")
		slices.Reverse(h.Profile.One[1:])
		h.Messages[1].Ending = ending
		if f := Findings(h)[1]; f.Advice != committedFirst.advice {
			t.Errorf("after the ending %q, the finding is %+v", ending, f)
		}
	}
}

func TestOnlyItsOwnDeliveriesShowThatAFinishedJobCircles(t *testing.T) {
	for guessed, want := range map[int]string{0: circles.word, 28: ""} {
		h := loadHistory(t, "never-returned")
		h.Trials[1].Shown[0]["2"] = 1
		h.Messages[1].Deliveries, h.Messages[1].Guessed = 30, guessed
		if f := Findings(h)[1]; f.Cause != want {
			t.Errorf("with %d guessed deliveries, the finding is %+v", guessed, f)
		}
	}
}

func TestObstacleNeverPasses(t *testing.T) {
	if got := Of(Findings(loadHistory(t, "obstacle-after-untried-fault"))); got != assert.Inconclusive {
		t.Errorf("the test is %s, want %s", got, assert.Inconclusive)
	}
}

func TestAFaultThatNeverRanIsNotBlamedForAnObstacle(t *testing.T) {
	h := loadHistory(t, "obstacle-after-untried-fault")
	findings := Findings(h)
	if f := findings[1]; f.Outcome != evidence.NotTried || f.Reason != h.Trials[1].NotTried {
		t.Errorf("the fault has the finding %+v", f)
	}
	if f := findings[len(findings)-1]; f.Hazard != "" || f.Reason != h.Course.Obstacle {
		t.Errorf("the last finding is %+v", f)
	}
}

// A history comes from another person, so no content may crash the judge.
func FuzzFindings(f *testing.F) {
	seeds := []string{"second-probe", "uncommitted", "circles", "obstacle-after-duplicate", "baseline-empty-probe",
		"reordered", "effect-missed", "malformed-circles"}
	for _, name := range seeds {
		b, err := os.ReadFile(histories + name + ".json")
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		h, err := migrate.ParseHistory(b)
		if err != nil {
			return
		}
		findings := Findings(h)
		if len(findings) < len(h.Trials) || len(Repeating(h, findings)) != len(findings) {
			t.Errorf("%d findings for %d trials", len(findings), len(h.Trials))
		}
	})
}

func TestSlowConditionWithoutAConsumerTimeout(t *testing.T) {
	p := &history.Profile{Subscription: history.Subscription{Lease: time.Hour, Silence: time.Minute, NoTimeout: true}}
	const want = "a handler blocks the client's heartbeats for less than 1m"
	if got := slowCondition(&history.Trial{Held: time.Hour}, overran, p); got != want {
		t.Errorf("the condition is %q, want %q", got, want)
	}
}

func TestASlowRestartIsNotBlamedOnEarlierRetries(t *testing.T) {
	h := loadHistory(t, "circles")
	stall := h.Trials[1].Stall
	stall.Restarted, stall.Unsubscribed = true, true
	if f := Findings(h)[1]; f.Cause != neverReady.word {
		t.Errorf("the reason is: %s", f.Reason)
	}
}
