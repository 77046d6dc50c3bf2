package servicetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run/baseline"
)

// The order of moments is exact only if the proxy and the tracer run beside the program. For a
// service in a container, a second mqlab therefore runs the whole engine there. The host keeps
// the terminal, a real broker, the state folder and the run folders.

// job is the host's first message.
type job struct {
	Setup           history.Setup
	Lab, Login      string
	Allowed         []int         // ports of other brokers
	Earlier, Failed []string      // see Test
	Elapsed         time.Duration // of the budget; the container may have another clock
}

// question is a message from the container. The host answers each one with a reply.
type question struct {
	Progress *progress.Progress
	Numbers  int64
	Result   *Result
	Failure  string
}

// reply is a message from the host. Only a reply with Interrupt comes without a question.
type reply struct {
	Interrupt bool
	First     int64
	Failure   string
}

// Entered is the connection to Serve in a service's container.
type Entered struct {
	io.ReadWriteCloser
	Leave func()
	// Explain adds what the other containers know about a failure.
	Explain func(error) error
	// Origins are the host's folders from which the container has its files.
	Origins []string
}

// lastReport is the time in which the container must send the result of an interrupted test.
const lastReport = 5 * time.Second

// delegate lets the mqlab in the container run the engine.
func (t *Test) delegate(ctx context.Context) (*Result, error) {
	linked, hangUp := context.WithCancel(context.WithoutCancel(ctx))
	defer hangUp()
	entered := context.AfterFunc(ctx, hangUp)
	conn, err := t.Enter(linked)
	if entered(); err != nil {
		return nil, err
	}
	defer conn.Leave()
	context.AfterFunc(linked, func() { _ = conn.Close() })
	var sending sync.Mutex
	in, send := json.NewDecoder(conn), func(message any) error {
		sending.Lock()
		defer sending.Unlock()
		return json.NewEncoder(conn).Encode(message)
	}
	sc := t.Lab.Scenario
	sc.Product = t.Lab.Product
	err = send(job{
		Setup: t.Setup, Lab: source.Encode(sc), Login: t.Protocol.Login,
		Allowed: t.Protocol.Allowed, Earlier: t.earlier, Failed: t.Failed, Elapsed: time.Since(t.Began),
	})
	defer context.AfterFunc(ctx, func() {
		time.AfterFunc(lastReport, hangUp)
		_ = send(reply{Interrupt: true}) // the loop below notices a broken connection
	})()
	for err == nil {
		var r question
		switch err = in.Decode(&r); {
		case err != nil:
		case r.Failure != "":
			return nil, conn.Explain(fmt.Errorf("in the container: %s", r.Failure))
		case r.Result != nil:
			t.quote(ctx, r.Result.History, conn.Origins)
			return r.Result, interruption(ctx)
		case r.Progress != nil && r.Progress.SoFar != nil:
			t.quote(ctx, r.Progress.SoFar, conn.Origins)
			fallthrough
		default:
			err = send(t.answer(r))
		}
	}
	if ctx.Err() != nil {
		return nil, errors.New("interrupted")
	}
	return nil, fmt.Errorf("the service's container ended during the test: %w", err)
}

// quote adds the code on this machine to the source lines that were found in the container.
func (t *Test) quote(ctx context.Context, h *history.History, origins []string) {
	baseline.Quote(ctx, slices.Concat(h.Sites, h.FirstSites), baseline.Tree{Roots: t.Setup.Choice.Code, Origins: origins, Foreign: true, Hide: t.Hide})
}

func (t *Test) answer(r question) reply {
	if r.Progress != nil {
		t.Progress(*r.Progress)
		return reply{}
	}
	first, err := t.reserve(r.Numbers)
	if err != nil {
		return reply{Failure: err.Error()}
	}
	return reply{First: first}
}

// host is the container's view of the host. It asks one question at a time.
type host struct {
	asking  sync.Mutex
	replies chan reply
	out     *json.Encoder
}

func (h *host) ask(r question) (first int64, err error) {
	h.asking.Lock()
	defer h.asking.Unlock()
	if err := h.out.Encode(r); err != nil {
		return 0, fmt.Errorf("ask the host: %w", err)
	}
	a, open := <-h.replies
	if !open {
		return 0, errors.New("ask the host: the connection has ended")
	}
	if a.Failure != "" {
		return 0, errors.New(a.Failure)
	}
	return a.First, nil
}

// listen reads the host's messages until the connection ends.
func (h *host) listen(in *json.Decoder, interrupt func()) {
	defer close(h.replies)
	for {
		var a reply
		switch err := in.Decode(&a); {
		case err != nil:
			return
		case a.Interrupt:
			interrupt()
		default:
			h.replies <- a
		}
	}
}

// Serve runs the test of the host at the other end of conn. command is the service's command line.
// equip gets the test with its lab, and sets the fields that the host cannot send.
func Serve(ctx context.Context, conn io.ReadWriter, command []string, equip func(*Test) error) error {
	in, h := json.NewDecoder(conn), &host{replies: make(chan reply, 1), out: json.NewEncoder(conn)}
	var j job
	err := in.Decode(&j)
	if err != nil {
		return fmt.Errorf("read the host's test: %w", err)
	}
	ctx, interrupt := context.WithCancel(ctx)
	defer interrupt()
	go h.listen(in, interrupt) // ends when the host hangs up
	t := &Test{
		Lab:     &scenario.Lab{File: source.File{Text: j.Lab}},
		Setup:   j.Setup,
		earlier: j.Earlier,
		Failed:  j.Failed,
		Began:   time.Now().Add(-j.Elapsed),
		// The next request for numbers notices a host that has gone.
		Progress: func(p progress.Progress) { _, _ = h.ask(question{Progress: &p}) },
	}
	var last question
	if err = t.Lab.Decode(); err == nil {
		err = equip(t)
	}
	if err == nil {
		t.Protocol.Login, t.Protocol.Allowed = j.Login, j.Allowed
		t.Lab.Scenario.Test.Command = command
		err = t.meetNeighbours(ctx)
	}
	if err == nil {
		reserve := func(count int64) (int64, error) { return h.ask(question{Numbers: count}) }
		last.Result, err = t.perform(ctx, reserve)
	}
	if last.Result == nil {
		last.Failure = err.Error()
	}
	return h.out.Encode(last)
}

// meetNeighbours adapts the test to the other containers.
func (t *Test) meetNeighbours(ctx context.Context) error {
	test := t.Lab.Scenario.Test
	copied, err := sandbox.MeetNeighbours(ctx, test)
	for _, s := range copied {
		if s.Emulated != "" && t.Setup.Emulated == "" {
			t.Setup.Emulated = "for the service " + s.Name + ", " + s.Emulated
		}
	}
	for _, name := range test.Neighbours {
		t.Progress(progress.Progress{Phase: progress.Sandboxed, Name: fmt.Sprintf("%-9s %s keeps its data from fault to fault, as a server of --reach does; "+
			"replace a server with --mock %[2]s, and await a job with condition: service_completed_successfully", "reach", name)})
	}
	return err
}
