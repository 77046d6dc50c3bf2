//go:build linux && (amd64 || arm64)

package servicetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

const shortOutage = source.Duration(4 * time.Second)

// freeAddress returns an address that no other test of this package and no outgoing connection gets.
func freeAddress(t *testing.T) string {
	t.Helper()
	return fmt.Sprint("127.0.0.1:", need(process.FreePorts(1))(t)[0])
}

func newServiceTest(t *testing.T, name string) *Test {
	t.Helper()
	s, address := services[name], freeAddress(t)
	test := newTest(t, name, "FREE="+address)
	switch s.broker {
	case "":
		test.Driver, test.Broker, test.Protocol = brokers.None{}, brokers.None{}, wire.NoProtocol()
	case "rocketmq":
		env := test.Lab.Scenario.Test.Env[:2]
		test = newTopicTest(t, "rocketmq/")
		settings := test.Lab.Scenario.Test
		settings.Env = append(settings.Env, env...)
	}
	sc := &test.Lab.Scenario
	sc.SetMessage("order-{n}")
	sc.Key, sc.Test.Request, sc.Test.Retry = "", "POST http://"+address+"/pay", s.retry
	sc.Test.Outage = shortOutage
	if !strings.HasPrefix(name, "reads") {
		sc.Destination = brokers.Destination{}
	}
	if s.broker != "" {
		sc.Test.Create = []string{queue}
	}
	if s.cause.outcome == evidence.Stuck || strings.HasSuffix(name, "-open") {
		sc.Timeout = source.Duration(5 * time.Second)
	}
	if test.Setup.Choice = (history.Choice{Strict: fault.Hazards()}); s.only != "" {
		test.Setup.Choice.Only = []string{s.only}
	}
	return test
}

func TestServices(t *testing.T) {
	t.Parallel()
	for name, s := range services {
		if name == "fails" || name == "publishes-nothing" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			verdict := notSafe
			if s.cause == none {
				verdict = safe
			}
			r := expectRecorded(t, untilItFails(newServiceTest(t, name), nil), verdict)
			r.expectCauses(t, s.cause, eventRepeated)
			for _, f := range r.findings {
				if f.Outcome == evidence.NotReached {
					t.Errorf("%s: %s", f.Fault, &f)
				}
			}
		})
	}
}

// The client connects with its first message, so the broker cannot ask a new instance by itself.
func TestHalfMessageIsCheckedWhenTwoRecover(t *testing.T) {
	t.Parallel()
	kill := scenario.Strike{How: string(fault.KillTwin.ID)}
	kill.Before = moment.Publish
	if f := replay(t, newServiceTest(t, "half-messages-checked-on-disk"), kill).findings[1]; f.Outcome != evidence.Once {
		t.Errorf("the finding is %q, want once", &f)
	}
}

func TestFailedRequestOfTheBaselineRunIsExplained(t *testing.T) {
	t.Parallel()
	expectRefusal(t, newServiceTest(t, "fails"), "500 Internal Server Error: try again later; the program's last error: ")
}

func TestCommandThatHidesAFailureIsRefused(t *testing.T) {
	t.Parallel()
	test := newServiceTest(t, "fails")
	sc := &test.Lab.Scenario
	sc.SetMessage("")
	sc.Test.Request = "curl -s -d order-{n} " + strings.TrimPrefix(sc.Test.Request, "POST ")
	expectRefusal(t, test, "with curl, add -f")
}

func TestServiceThatPublishesNothingIsNotSafe(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newServiceTest(t, "publishes-nothing")
	test.Lab.Scenario.Settle = source.Duration(time.Second / 4)
	expect(t, test, assert.Inconclusive)
}

func TestServiceThatReadsItsEventsMustSaySo(t *testing.T) {
	t.Parallel()
	test := newServiceTest(t, "reads-its-events")
	test.Lab.Scenario.Destination = brokers.Destination{}
	expectRefusal(t, test, "name that queue or topic")
}

func TestServiceSettlesInSkippedTime(t *testing.T) {
	t.Parallel()
	test := newServiceTest(t, "publishes-then-stores")
	test.Setup.Choice.Only, test.Lab.Scenario.Test.Wait = []string{"before create"}, 0
	if h := expect(t, test, notSafe).History.Course.Horizon; h.Reached < 10*time.Minute || h.Skipped < 5*time.Minute {
		t.Errorf("the horizon is %+v", h)
	}
}
