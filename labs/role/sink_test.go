package role

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/mqlab/mqlab/gate"
)

// fakeSink records the keys of its side effects.
type fakeSink struct {
	mu     sync.Mutex
	done   []string
	asked  int
	refuse bool // refuse the next effect
	cut    bool // truncate the next response
}

func (k *fakeSink) serve(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		k.mu.Lock()
		defer k.mu.Unlock()
		switch {
		case r.Method == http.MethodGet:
			k.asked++
			fmt.Fprint(w, slices.Contains(k.done, r.URL.Query().Get("key"))) //nolint:errcheck // the role reports a failure
		case k.refuse:
			k.refuse = false
			http.Error(w, "no", http.StatusServiceUnavailable)
		default:
			k.done = append(k.done, r.Header.Get("Idempotency-Key"))
			if k.cut {
				k.cut = false
				w.Header().Set("Content-Length", "9")
				w.Write([]byte("{")) //nolint:errcheck // the response is truncated on purpose
				panic(http.ErrAbortHandler)
			}
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// After a bad response the outcome of the side effect is unknown. Only a design that queries
// the sink can find out.
func TestSinkThatAnswersWrong(t *testing.T) {
	for name, designs := range map[string]map[string]int{
		"refused": {"effect-then-commit": 1, "two-phase-claim": 1},
		"cut":     {"effect-then-commit": 2, "two-phase-claim": 1},
	} {
		for design, effects := range designs {
			t.Run(name+"/"+design, func(t *testing.T) {
				st := stageOf(t, design)
				st.sink.refuse, st.sink.cut = name == "refused", name == "cut"
				st.deliver("order-1001", "again order-1001")
				if code := st.run("consumer"); code != ExitDone {
					t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
				}
				if len(st.lines("business_failed")) != 1 {
					t.Errorf("logged %q, want one failure", st.words())
				}
				if len(st.sink.done) != effects {
					t.Errorf("the sink did %q, want %d", st.sink.done, effects)
				}
				if rows, _ := st.left(); paidRows(rows) != 1 {
					t.Errorf("remaining rows: %v", rows)
				}
			})
		}
	}
}

// A redelivery queries the sink for the progress of the first delivery, wherever that delivery failed.
func TestTwoPhaseClaimAsks(t *testing.T) {
	for _, at := range []gate.Checkpoint{gate.AfterClaim, gate.BeforeEffect, gate.AfterEffect, gate.BeforeCommit} {
		t.Run(string(at), func(t *testing.T) {
			st := stageOf(t, "two-phase-claim")
			failed := false
			st.decide = func(a gate.Arrival) gate.Decision {
				if a.Checkpoint == at && !failed {
					failed = true
					return gate.Fail
				}
				return gate.Pass
			}
			st.deliver("order-1001", "again order-1001")
			if code := st.run("consumer"); code != ExitDone {
				t.Fatalf("the consumer exited with %d:\n%s", code, st.errs)
			}
			if len(st.sink.done) != 1 || st.sink.asked != 1 {
				t.Errorf("the sink did %q and was asked %d times", st.sink.done, st.sink.asked)
			}
			if rows, markers := st.left(); paidRows(rows) != 1 || len(markers) != 1 {
				t.Errorf("remaining rows: %v, markers: %v", rows, markers)
			}
			if skipped := len(st.lines("duplicate_skipped")); skipped != 1 {
				t.Errorf("%d duplicates were skipped, want the third delivery", skipped)
			}
		})
	}
}

// A design with side effects requires the sink's address.
func TestNoSink(t *testing.T) {
	st := newStage(t, scenarioOf("design: effect-then-commit"))
	st.opts.Sink = ""
	st.deliver("order-1001")
	if code := st.run("consumer"); code != ExitFailed || len(st.lines("received")) > 0 {
		t.Errorf("the consumer exited with %d:\n%s", code, st.out)
	}
}
