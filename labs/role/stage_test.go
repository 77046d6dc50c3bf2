package role

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// patience limits every wait. A test that reaches the limit has failed.
const patience = 30 * time.Second

// stage is the test fixture for a role: a lab, an in-memory broker and a gate.
type stage struct {
	t      *testing.T
	broker *fakeBroker
	opts   Options
	door   *gate.Server
	guest  *gate.Guest
	lab    *scenario.Lab
	out    *outputs
	errs   *outputs
	sink   *fakeSink
	redis  *miniredis.Miniredis

	stops []gate.Checkpoint // the checkpoints that roles report; all by default
	// decide answers an arrival; the default lets everything pass.
	decide func(gate.Arrival) gate.Decision

	mu   sync.Mutex
	came []gate.Arrival
	exit []int // the codes passed to Options.Exit
}

// outputs is a buffer that several goroutines may write to.
type outputs struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (o *outputs) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(p)
}

func (o *outputs) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// scenario returns a lab file with the given consumer settings.
func scenarioOf(consumer string) string {
	return "summary: a stage\ndestination: {queue: orders.crash}\nmessages: [order-1001, order-1002, order-1003, poison-message]\nconsumer: {" + consumer + "}\n" +
		"steps:\n  - {name: setup}\n  - {name: producer}\n  - {name: consumer}\n  - {name: inspect-db}\n"
}

// folderOf creates a labs folder that holds only rabbitmq/consumer-crash.
func folderOf(t testing.TB, text string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"labs/rabbitmq/consumer-crash.yaml": text, "expected/rabbitmq/consumer-crash.yaml": "x: {exit: consumer, want: 0}\n"} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func catalogueOf(t testing.TB, text string) *scenario.Catalogue {
	t.Helper()
	dir := folderOf(t, text)
	c, err := scenario.NewCatalogue(labs.Files(), os.DirFS(dir), brokers.NewRegistry()).In(dir)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func newStage(t *testing.T, text string) *stage {
	t.Helper()
	st := &stage{t: t, broker: &fakeBroker{}, out: &outputs{}, errs: &outputs{}, sink: &fakeSink{}, redis: miniredis.RunT(t), stops: gate.Checkpoints()}
	at, err := brokers.ParseAddress("amqp://guest:hush@127.0.0.1:5672")
	if err != nil {
		t.Fatal(err)
	}
	st.opts = Options{Lab: "rabbitmq/consumer-crash", Run: "r1", Store: t.TempDir(), Address: at, Catalogue: catalogueOf(t, text),
		Sink: st.sink.serve(t), Databases: map[string]string{scenario.Redis: "redis://" + st.redis.Addr()}, Registry: brokers.NewRegistry(st.broker), Out: st.out, Err: st.errs,
		Exit: func(code int) { // like os.Exit, this function must not return to the role
			st.mu.Lock()
			st.exit = append(st.exit, code)
			st.mu.Unlock()
		}}
	if st.lab, err = st.opts.Catalogue.Load(st.opts.Lab); err != nil {
		t.Fatal(err)
	}
	if st.door, err = gate.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := st.door.Close(); err != nil {
			t.Error(err)
		}
	})
	return st
}

// deliver puts fixtures into the queue. A name such as "again order-1001" sets the redelivery flag.
func (st *stage) deliver(fixtures ...string) {
	st.t.Helper()
	for _, name := range fixtures {
		name, again := strings.CutPrefix(name, "again ")
		f, ok := st.lab.Fixtures[name]
		if !ok {
			st.t.Fatalf("no fixture %s", name)
		}
		st.broker.queue = append(st.broker.queue, handed{brokers.Message{ID: f.Envelope.MessageID, Key: f.Envelope.AggregateID, Body: f.Body}, again, 0})
	}
}

// expect registers the step with the gate and prepares the environment for connecting.
func (st *stage) expect(step string, stops ...gate.Checkpoint) []string {
	st.guest = &gate.Guest{Step: step, Stop: stops, Gone: func() {}, Came: func(a gate.Arrival) {
		st.mu.Lock()
		st.came = append(st.came, a)
		st.mu.Unlock()
		do := gate.Pass
		if st.decide != nil {
			do = st.decide(a)
		}
		if do != "" {
			st.guest.Decide(a.N, do) //nolint:errcheck // the role may have exited
		}
	}}
	return st.door.Expect(st.guest)
}

// run runs a role in this process and returns the exit code. A consumer is asked to finish
// when its queue is empty.
func (st *stage) run(role string) int {
	st.t.Helper()
	step := role
	if st.opts.Step != "" {
		step = st.opts.Step
	}
	for _, kv := range st.expect(step, st.stops...) {
		name, value, _ := strings.Cut(kv, "=")
		st.t.Setenv(name, value)
	}
	if st.broker.onEmpty == nil {
		st.broker.onEmpty = func() {
			if err := st.guest.Finish(); err != nil {
				st.t.Error(err)
			}
		}
	}
	o := st.opts
	o.Role = role
	ended := make(chan int, 1)
	go func() { ended <- Run(st.t.Context(), o) }()
	select {
	case code := <-ended:
		return code
	case <-time.After(patience):
		st.t.Fatalf("%s hangs; its output:\n%s%s", role, st.out, st.errs)
		return -1
	}
}

// arrivals returns the checkpoints reached for a message, in order, and clears the record.
func (st *stage) arrivals() []gate.Checkpoint {
	st.mu.Lock()
	defer st.mu.Unlock()
	var cps []gate.Checkpoint
	for _, a := range st.came {
		cps = append(cps, a.Checkpoint)
	}
	st.came = nil
	return cps
}

// lines returns the role's log lines with the given status, or all lines if the status is empty.
func (st *stage) lines(status string) []scenario.Line {
	st.t.Helper()
	var ls []scenario.Line
	for text := range strings.SplitSeq(strings.TrimSuffix(st.out.String(), "\n"), "\n") {
		if text == "" {
			continue
		}
		l, own, err := scenario.ParseLine(text)
		if !own || err != nil {
			st.t.Errorf("a role wrote %q: %v", text, err)
		}
		if status == "" || l.Get("status") == status {
			ls = append(ls, l)
		}
	}
	return ls
}

// words returns the status words of the role's log lines, excluding gate lines.
func (st *stage) words() []string {
	st.t.Helper()
	var ws []string
	for _, l := range st.lines("") {
		if l.Prefix != "replay-gate" {
			ws = append(ws, l.Get("status"))
		}
	}
	return ws
}

// left returns the contents of the default store.
func (st *stage) left() (rows []store.Row, markers []string) {
	st.t.Helper()
	s, err := (&role{o: st.opts, lab: st.lab}).openStore(st.t.Context(), scenario.DefaultStore, true)
	if err != nil {
		st.t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // read-only
	all, err := s.Rows(st.t.Context())
	if err != nil {
		st.t.Fatal(err)
	}
	for _, r := range all {
		if r.Table == "processed_messages" {
			markers = append(markers, r.MessageID)
		} else {
			rows = append(rows, r)
		}
	}
	return rows, markers
}

// paidRows counts how often the work of order-1001 was done.
func paidRows(rows []store.Row) int {
	n := 0
	for _, r := range rows {
		if r.State == store.Paid {
			n++
		} else if r.Table == "accounts" {
			n += int(r.Order.Cents / 19900)
		}
	}
	return n
}

// wantWords compares the status words except for the acks, which race with a pool's lines.
func (st *stage) wantWords(want ...string) {
	st.t.Helper()
	got := slices.DeleteFunc(st.words(), func(w string) bool { return w == "acknowledged" })
	if !slices.Equal(got, want) {
		st.t.Errorf("logged %q, want %q\n%s", got, want, st.errs)
	}
}
