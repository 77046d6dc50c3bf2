//go:build linux && (amd64 || arm64)

package servicetest

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// usersServer returns the address of a server that no test may reach, and its count of connections.
func usersServer(t *testing.T) (string, *atomic.Int32) {
	t.Helper()
	ln, connections := need(new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0"))(t), new(atomic.Int32)
	t.Cleanup(func() { succeed(t, ln.Close()) })
	go func() { // ends with the listener
		for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
			connections.Add(1)
			_ = c.Close()
		}
	}()
	return ln.Addr().String(), connections
}

// newWorkerTest lets the worker look for its Redis where a server of the user's listens.
func newWorkerTest(t *testing.T, name string, env ...string) *Test {
	t.Helper()
	address, connections := usersServer(t)
	t.Cleanup(func() {
		if connections.Load() > 0 {
			t.Errorf("the user's server has got %d connections", connections.Load())
		}
	})
	_, port, _ := net.SplitHostPort(address)
	test := newTest(t, name, append(env, "REDIS="+address)...)
	sc := &test.Lab.Scenario
	sc.Product, sc.Message, sc.Destination = brokers.NoProduct, "", brokers.Destination{}
	sc.Send = fmt.Sprintf(`redis-cli -p %s RPUSH jobs '{"id": "order-{n}"}'`, port)
	sc.Test.Servers = []string{port + ": redis-server --bind 127.0.0.1 --port {port} --save ''"}
	switch name {
	case "worker-pops-an-id", "worker-moves-an-id":
		sc.Send = fmt.Sprintf(`redis-cli -p %s EVAL %s 0 '{"id": "order-{n}"}'`, port, storeJob)
	case "worker-pops-a-key", "worker-leases-a-key": // the number is only in a file
		sc.Send = fmt.Sprintf(`printf order-{n} >%s/$$ && redis-cli -p %s RPUSH jobs '{"id": "'$$'"}'`, test.State, port)
	case "worker-with-expiring-rows":
		sc.Test.Probe = "redis://" + address + ": KEYS done:*"
	case "worker-works-in-the-queue":
		sc.Test.Probe = "redis://" + address + ": LRANGE done 0 -1"
	case "worker-swallows-in-the-queue":
		sc.Test.Probe = "exec: redis-cli -p $((" + port + " - 1 + 1)) SMEMBERS paid" // names no server
	}
	test.Driver, test.Broker, test.Protocol = brokers.None{}, brokers.None{}, wire.NoProtocol()
	test.Setup.Choice = history.Choice{Strict: []fault.Hazard{workers[name].strict}}
	if only := workers[name].only; only != "" {
		test.Setup.Choice.Only = []string{only}
	}
	return test
}

func TestWorkers(t *testing.T) {
	t.Parallel()
	for name, w := range workers {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			verdict := notSafe
			if w.cause == none || w.cause.word == "raced" { // only a condition
				verdict = safe
			}
			r := expectRecorded(t, untilItFails(newWorkerTest(t, name), nil), verdict)
			// An ack that overtakes the write in the baseline run looks like any other request.
			if one := r.History.Profile.One.Steps(); w.cause == ackedEarly && !one[len(one)-1].Chore {
				w.cause = lost("never-returned")
			}
			r.expectCauses(t, w.cause)
			for _, f := range r.findings {
				if f.Cause == "raced" && !strings.HasSuffix(f.Condition, "or the start of another instance") {
					t.Errorf("%s: the condition is %q", f.Fault, f.Condition)
				}
			}
			for _, trial := range r.History.Trials {
				if w.cause.word == "overran" && trial.Struck() && (lease-trial.Held).Abs() > lease/10 {
					t.Errorf("the handler was held for %s, want about %s", trial.Held, lease)
				}
				if work := trial.Timeline.Work; trial.FaultKind() == fault.Kill && endsTwice(work) {
					t.Errorf("%s: the prevented step also stands as done: %v", trial.Fault.Name, work)
				}
			}
			for _, h := range []fault.Hazard{fault.Crash, fault.Shutdown, fault.Connection, fault.Errors,
				fault.Instances, fault.Slow, fault.Resend, fault.Malformed} {
				passed := func(f evidence.Finding) bool { return f.Hazard == string(h) && f.Outcome == evidence.Once }
				if w.only == "" && !slices.ContainsFunc(r.findings, passed) {
					t.Errorf("no fault of the hazard %s has struck", h)
				}
			}
		})
	}
}

// A wait that is shorter than a lease proves nothing, whether the job is missing or may come again.
// endsTwice reports whether a line ends with two copies of a change for a message.
func endsTwice(l moment.Line) bool {
	if len(l) < 2 {
		return false
	}
	a, b := l[len(l)-2], l[len(l)-1]
	sameMessage := a.Numbers != nil && slices.Equal(a.Numbers, b.Numbers)
	return sameMessage && a.String() == b.String()
}

func TestShortWaitIsInconclusive(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, name := range []string{"worker-without-lease", "worker-appends"} {
		for _, realTime := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/", realTime), func(t *testing.T) {
				t.Parallel()
				test := newWorkerTest(t, name)
				test.Lab.Scenario.Test.Wait, test.Lab.Scenario.Test.RealTime = source.Duration(3*time.Second), realTime
				test.Lab.Scenario.Timeout = source.Duration(15 * time.Second)
				test.Setup.Choice.Assume = append(test.Setup.Choice.Assume, "effects") // a lease that has not expired stays behind
				if h := expect(t, test, assert.Inconclusive).History; realTime == (h.Course.Ahead > 0) {
					t.Errorf("the clock has skipped %s", h.Course.Ahead)
				}
			})
		}
	}
}

func TestOnlyNamedServersAreReached(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, named := range []bool{false, true} {
		other, connections := usersServer(t)
		test := newWorkerTest(t, "worker-calls-out", "OTHER="+other)
		if named {
			test.Lab.Scenario.Test.Reach = []string{other}
		}
		_, port, _ := net.SplitHostPort(other)
		refused := strings.Join(expect(t, test, safe).History.Course.Refused, " ")
		if named != (connections.Load() > 0) || named == strings.HasSuffix(refused, ":"+port) {
			t.Errorf("named %t: %d connections, refused %q", named, connections.Load(), refused)
		}
	}
}

func TestServerThatGoesAwayEndsTheTest(t *testing.T) {
	t.Parallel()
	test := newWorkerTest(t, "worker-idempotent")
	port, _, _ := strings.Cut(test.Lab.Scenario.Test.Servers[0], ":")
	test.Lab.Scenario.Timeout = source.Duration(time.Hour)
	test.Lab.Scenario.Send = "redis-cli -p " + port + " SHUTDOWN NOSAVE # {n}"
	test.Lab.Scenario.Test.RealTime = true
	if _, err := test.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "has gone away") {
		t.Errorf("the error is %v", err)
	}
}

// The attempts at the malformed job take longer together than a single wait.
func TestMalformedJobCirclesInRealTime(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newWorkerTest(t, "worker-circles", "LEASE=1s")
	test.Lab.Scenario.Test.Wait, test.Lab.Scenario.Test.RealTime = source.Duration(6*time.Second), true
	expect(t, test, notSafe).expectCauses(t, workers["worker-circles"].cause)
}

func TestWorkerWithAPassword(t *testing.T) {
	t.Parallel()
	test := newWorkerTest(t, "worker-idempotent")
	sc := &test.Lab.Scenario
	sc.Test.Servers, sc.Test.Env = []string{"redis"}, append(sc.Test.Env, "REDIS=127.0.0.1:6379", "LOGIN=app")
	sc.Send, test.Setup.Choice.Only = `redis-cli RPUSH jobs '{"id": "order-{n}"}'`, []string{"on delivery"}
	expect(t, test, safe)
}
