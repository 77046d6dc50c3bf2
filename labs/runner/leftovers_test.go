package runner

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/process"
)

// remembered writes the record of a run, as another mqlab would have.
func (st *stage) remembered(t *testing.T, rec leftover) string {
	t.Helper()
	b, err := json.Marshal(rec)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(st.runner.State, "runs", rec.Run+".json")
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSweep(t *testing.T) {
	t.Parallel()
	const here = "amqp://guest@127.0.0.1:5672"
	queue := brokers.Destination{Queue: "orders"}
	tests := map[string]struct {
		rec          leftover
		lives, swept bool
	}{
		"a run that was killed": {leftover{Run: "gone", Product: "rabbitmq", Address: here, Destination: queue}, false, true},
		"a run that goes on":    {leftover{Run: "living", Product: "rabbitmq", Address: here, Destination: queue}, true, false},
		"another broker's":      {leftover{Run: "elsewhere", Product: "rabbitmq", Address: "amqp://guest@example.org:5672", Destination: queue}, false, false},
		"another product's":     {leftover{Run: "other", Product: "kafka", Address: here, Destination: queue}, false, false},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			st := scene{steps: "  - {name: producer}\n"}.set(t)
			path := st.remembered(t, tt.rec)
			if tt.lives {
				record, err := process.TakeLock(path)
				if err != nil {
					t.Fatal(err)
				}
				defer record.Close() //nolint:errcheck // nothing was written
			}
			n, err := st.runner.Sweep(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			want := []string(nil)
			if tt.swept {
				want = []string{"orders-mqlab-" + tt.rec.Run}
			}
			if n != len(want) || !equal(st.broker.removed, want) {
				t.Errorf("swept %d, removed %q; want %q", n, st.broker.removed, want)
			}
			if exists(path) == tt.swept {
				t.Errorf("the record is still there: %v", !tt.swept)
			}
		})
	}
}

// Concurrent runs do not sweep the same record twice.
func TestSweepTwiceAtOnce(t *testing.T) {
	t.Parallel()
	st := scene{steps: "  - {name: producer}\n"}.set(t)
	st.remembered(t, leftover{Run: "gone", Product: "rabbitmq", Address: "amqp://guest@127.0.0.1:5672", Destination: brokers.Destination{Queue: "orders"}})
	st.broker.onRemove = func(brokers.Destination) error {
		if n, err := st.runner.Sweep(t.Context()); n != 0 || err != nil {
			t.Errorf("the second run swept %d, %v", n, err)
		}
		return nil
	}
	if n, err := st.runner.Sweep(t.Context()); n != 1 || err != nil {
		t.Errorf("Sweep = %d, %v", n, err)
	}
}

// Forget drops the records of a removed broker, regardless of the login in the address.
func TestForget(t *testing.T) {
	t.Parallel()
	st := scene{steps: "  - {name: producer}\n"}.set(t)
	own := st.remembered(t, leftover{Run: "own", Address: "amqp://somebody@127.0.0.1:5672/vhost"})
	other := st.remembered(t, leftover{Run: "other", Address: "amqp://guest@127.0.0.1:5673"})
	at, err := brokers.ParseAddress("amqp://guest:guest@127.0.0.1:5672/?management=http%3A%2F%2F127.0.0.1%3A15672")
	if err == nil {
		err = Forget(st.runner.State, at)
	}
	if err != nil || exists(own) || !exists(other) {
		t.Errorf("Forget: %v; still there: %v, the other broker's: %v", err, exists(own), exists(other))
	}
}

func TestSweepKeepsWhatItCouldNotRemove(t *testing.T) {
	t.Parallel()
	st := scene{steps: "  - {name: producer}\n"}.set(t)
	path := st.remembered(t, leftover{Run: "gone", Product: "rabbitmq", Address: "amqp://guest@127.0.0.1:5672", Destination: brokers.Destination{Queue: "orders"}})
	no := errors.New("access refused")
	st.broker.onRemove = func(brokers.Destination) error { return no }
	if n, err := st.runner.Sweep(t.Context()); n != 0 || !errors.Is(err, no) {
		t.Errorf("Sweep = %d, %v; want the broker's refusal", n, err)
	}
	if !exists(path) {
		t.Error("the record is gone, so the next run cannot try again")
	}
}

// On a long-lived broker, a record without the password exists for the duration of the run.
func TestRunIsRememberedWhileItGoesOn(t *testing.T) {
	t.Parallel()
	var seen []byte
	st := scene{steps: "  - {name: producer}\n", hook: func(st *stage, _ int, _ *brokers.State) error {
		for _, f := range globFiles(t, st.runner.State, "runs/*.json") {
			seen, _ = os.ReadFile(f) // an empty record fails below
			if n, err := st.runner.Sweep(t.Context()); n != 0 || err != nil {
				t.Errorf("Sweep = %d, %v; a live run was swept", n, err)
			}
		}
		return nil
	}}.set(t)
	st.broker.origin.Adopted = true
	st.play(t)
	st.clean(t)
	var rec leftover
	if err := json.Unmarshal(seen, &rec); err != nil || rec.Run != st.ev.Record.Run || rec.Destination.Queue != "orders" {
		t.Errorf("the record is %q (%v)", seen, err)
	}
	if rec.Address != "amqp://guest@127.0.0.1:5672" {
		t.Errorf("the address is %q, want no password", rec.Address)
	}
	if left := globFiles(t, st.runner.State, "runs/*"); len(left) != 0 {
		t.Errorf("still remembered: %q", left)
	}
	if want := []string{"orders-mqlab-" + rec.Run}; !equal(st.broker.removed, want) {
		t.Errorf("removed %q, want %q", st.broker.removed, want)
	}
}

func TestRunThatCannotBeRemembered(t *testing.T) {
	t.Parallel()
	st := scene{steps: "  - {name: producer}\n"}.set(t)
	st.broker.origin.Adopted = true
	st.runner.State = filepath.Join(st.world, "script.json") // a file, not a folder
	st.play(t)
	if st.err == nil {
		t.Fatal("the run started without a clean-up record")
	}
	if left := globFiles(t, st.runner.Root, "rabbitmq/decoy/[^.]*"); len(left) != 0 {
		t.Errorf("left behind: %q", left)
	}
}

// A failed queue removal on a long-lived broker is reported and keeps the record, but does not
// spoil the run.
func TestRunTellsWhatIsLeft(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ adopted, kept, told bool }{
		"a broker of the user's":               {adopted: true, told: true},
		"a broker that is to go on":            {kept: true, told: true},
		"a broker that ends with the last run": {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			st := scene{steps: "  - {name: producer}\n"}.set(t)
			st.broker.origin.Adopted, st.runner.Kept = tt.adopted, tt.kept
			st.broker.onRemove = func(brokers.Destination) error { return errors.New("access refused") }
			st.play(t)
			st.clean(t)
			want := "orders-mqlab-" + st.ev.Record.Run + " is still on the broker, and the next run there removes it: access refused"
			if !tt.told {
				want = ""
			}
			if st.ev.Record.Left != want {
				t.Errorf("left %q, want %q", st.ev.Record.Left, want)
			}
			if records := globFiles(t, st.runner.State, "runs/*.json"); (len(records) == 1) != tt.told {
				t.Errorf("remembered: %v", records)
			}
		})
	}
}
