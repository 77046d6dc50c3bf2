package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
)

// patience is the timeout for events that must happen promptly.
const patience = 30 * time.Second

// head is the start of a test scenario; the steps follow.
const head = `summary: a scene
destination: {queue: orders}
messages: [order-1001, order-1002, order-1003]
steps:
`

// scene describes a run with fake roles.
type scene struct {
	steps   string // the scenario's steps, as YAML list items
	acts    map[string][]string
	left    int // messages queued at the start
	timeout time.Duration
	hook    func(st *stage, n int, s *brokers.State) error
	program string // instead of the test binary
}

// stage holds a scene's environment and results.
type stage struct {
	world  string
	broker *fakeBroker
	runner *Runner
	lab    *scenario.Lab
	cancel context.CancelFunc
	since  int // a counter of answers, for hooks

	ev  *evidence.Folder
	err error
}

// set builds the stage without running the scene.
func (sc scene) set(t *testing.T) *stage {
	t.Helper()
	st := &stage{world: t.TempDir()}
	st.broker = newFakeBroker(st.world)
	if sc.hook != nil {
		st.broker.hook = func(n int, s *brokers.State) error { return sc.hook(st, n, s) }
	}
	st.lab = sceneLab(t, head+sc.steps)
	if err := st.lab.Check(st.broker); err != nil {
		t.Fatalf("the scene's scenario: %v", err)
	}
	(&actor{world: st.world}).tell("left", sc.left)
	ids := map[string]string{}
	for name, f := range st.lab.Fixtures {
		ids[name] = f.Envelope.MessageID
	}
	b, err := json.Marshal(script{World: st.world, Acts: sc.acts, IDs: ids})
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(st.world, "script.json")
	if err := os.WriteFile(path, b, 0o644); err != nil {
		t.Fatal(err)
	}
	st.runner = &Runner{Driver: st.broker, Control: st.broker, Program: []string{os.Args[0]},
		Env: append(os.Environ(), envPart+"="+partRole, envScript+"="+path, "GORACE=atexit_sleep_ms=0"), Root: t.TempDir(), State: t.TempDir(), Timeout: sc.timeout,
		Version: "test", Client: "none"}
	if sc.program != "" {
		st.runner.Program = []string{sc.program}
	}
	if st.runner.Timeout == 0 {
		st.runner.Timeout = patience
	}
	return st
}

// play runs the scene to its end.
func (sc scene) play(t *testing.T) *stage {
	t.Helper()
	st := sc.set(t)
	st.play(t)
	return st
}

func (st *stage) play(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	st.cancel = cancel
	defer cancel()
	st.ev, st.err = st.runner.Run(ctx, st.lab)
	if st.ev == nil {
		return
	}
	t.Cleanup(func() {
		if t.Failed() {
			st.dump(t)
		}
	})
}

// dump prints the events of a failed scene.
func (st *stage) dump(t *testing.T) {
	for _, m := range st.ev.Replay.Moments {
		if m.Kind != "state" {
			t.Logf("%3d %-8s %-14s %s%s %s %s", m.Seq, m.Kind, m.Step, m.Content, m.Checkpoint, m.Do, m.Err)
		}
	}
	for _, f := range globFiles(t, st.ev.Dir(), "*"+evidence.ErrSuffix) {
		if b, _ := os.ReadFile(f); len(b) > 0 {
			t.Logf("%s:\n%s", filepath.Base(f), b[:min(len(b), 300)])
		}
	}
}

// order lists the matching moments as "kind step detail".
func (st *stage) order(kinds ...string) []string {
	var out []string
	for _, m := range st.ev.Replay.Moments {
		for _, k := range kinds {
			what := ""
			switch m.Kind {
			case "line":
				l, _, _ := scenario.ParseLine(m.Content)
				what = l.Get("status")
			case "exit":
				what = fmt.Sprint(*m.Exit)
			default:
				what = strings.TrimSpace(m.Checkpoint + " " + m.Do)
			}
			if m.Kind == k {
				out = append(out, strings.TrimSpace(m.Kind+" "+m.Step+" "+what))
			}
		}
	}
	return out
}

// at is the number of the first moment with that description, 0 when there is none.
func (st *stage) at(what string) int {
	kind, _, _ := strings.Cut(what, " ")
	for _, m := range st.ev.Replay.Moments {
		one := &stage{ev: &evidence.Folder{Replay: evidence.Replay{Moments: []evidence.Moment{m}}}}
		if got := one.order(kind); len(got) > 0 && got[0] == what {
			return m.Seq
		}
	}
	return 0
}

// before checks that the moments occur in this order.
func (st *stage) before(t *testing.T, whats ...string) {
	t.Helper()
	last := 0
	for _, w := range whats {
		n := st.at(w)
		if n == 0 {
			t.Fatalf("no moment %q in %q", w, st.order("start", "arrival", "decision", "signal", "finish", "exit"))
		}
		if n <= last {
			t.Errorf("%q is moment %d, want after %d, in the order %q", w, n, last, whats)
		}
		last = n
	}
}

func (st *stage) exit(t *testing.T, step string, want int) {
	t.Helper()
	for _, s := range st.ev.Record.Steps {
		if s.Name == step {
			switch {
			case s.Exit == nil:
				t.Errorf("%s has no exit, want %d", step, want)
			case *s.Exit != want:
				t.Errorf("%s ended with %d (%s), want %d", step, *s.Exit, s.Signal, want)
			}
			return
		}
	}
	t.Errorf("no step %s in the record", step)
}

// clean checks that the run is not spoiled.
func (st *stage) clean(t *testing.T) {
	t.Helper()
	if st.err != nil {
		t.Fatalf("Run: %v", st.err)
	}
	if len(st.ev.Record.Spoiled) > 0 || !st.ev.Record.Complete {
		t.Errorf("spoiled %q, complete %v; want an unspoiled, complete run", st.ev.Record.Spoiled, st.ev.Record.Complete)
	}
}

// spoiled checks that the run is spoiled for the given reason.
func (st *stage) spoiled(t *testing.T, parts ...string) {
	t.Helper()
	if st.err != nil {
		t.Fatalf("Run: %v", st.err)
	}
	all := strings.Join(st.ev.Record.Spoiled, "\n")
	for _, p := range parts {
		if !strings.Contains(all, p) {
			t.Errorf("spoiled %q, want substring %q", st.ev.Record.Spoiled, p)
		}
	}
}

// fault is the n-th declared fault.
func (st *stage) fault(t *testing.T, n, struck, seen int) {
	t.Helper()
	if len(st.ev.Record.Faults) <= n {
		t.Fatalf("%d faults in the record, want more than %d", len(st.ev.Record.Faults), n)
	}
	if f := st.ev.Record.Faults[n]; f.Struck != struck || f.Seen != seen {
		t.Errorf("%s of %s at %s: struck %d, seen %d; want %d, %d", f.Kind, f.Step, f.At, f.Struck, f.Seen, struck, seen)
	}
}

func lives(pid int) bool {
	_, err := process.Stopped(pid)
	return err == nil
}

// gone checks that the process whose pid a role reported has exited.
func (st *stage) gone(t *testing.T, name string) {
	t.Helper()
	pid := told(st.world, "pid-"+name)
	if pid == 0 {
		t.Fatalf("%s never reported its pid", name)
	}
	for end := time.Now().Add(patience); lives(pid); {
		if time.Now().After(end) {
			t.Fatalf("%s (pid %d) outlives the run: %v", name, pid, errors.Join(syscall.Kill(pid, syscall.SIGKILL)))
		}
		time.Sleep(time.Millisecond)
	}
}

// sceneLab loads a scenario text as a user's lab.
func sceneLab(t *testing.T, text string) *scenario.Lab {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"labs/rabbitmq/decoy.yaml": text, "expected/rabbitmq/decoy.yaml": "x: {exit: consumer, want: 0}\n"} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	c, err := scenario.NewCatalogue(labs.Files(), fstest.MapFS{}, brokers.NewRegistry()).In(dir)
	if err != nil {
		t.Fatal(err)
	}
	l, err := c.Load("rabbitmq/decoy")
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func globFiles(t testing.TB, dir, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return files
}
