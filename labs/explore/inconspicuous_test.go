//go:build linux && (amd64 || arm64)

package explore

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
)

// inconspicuous holds the programs whose messages or defects are easy to overlook.
var inconspicuous = map[string]func(consumer){
	"encodes": func(consumer) { check(announceTo(queue, hex.EncodeToString([]byte(os.Getenv("ORDER"))))) },
	"decodes": func(c consumer) {
		c.once(func(text string) { appendLine("ledger", string(must(hex.DecodeString(text)))) })
	},
	"fails-halfway": func(c consumer) {
		fmt.Println("KeyError: no amount in order-0") // a self-test at the start
		c.once(func(id string) {
			markDone(id)
			fmt.Println("KeyError: no amount in", id)
		})
	},
	"pays-and-logs": func(c consumer) {
		c.once(func(id string) { markDone(id); appendLine("app.log", id) })
	},
	"pays-into-a-log": func(c consumer) {
		c.once(func(id string) { appendLine("paid.log", id) })
	},
	"ignores-errors-of-a-log": func(c consumer) {
		c.once(func(id string) {
			log := must(os.OpenFile("paid.log", os.O_WRONLY|os.O_APPEND, 0))
			_, _ = fmt.Fprintln(log, id) // the bug
			check(log.Close())
		})
	},
}

func TestCommandMayEncodeTheNumber(t *testing.T) {
	t.Parallel()
	test := newTest(t, "decodes")
	sc := &test.Lab.Scenario
	sc.Message, sc.Send = "", fmt.Sprintf("ORDER=order-{n} %s=encodes '%s'", envProgram, os.Args[0])
	test.Setup.Choice.Only = []string{"before the ack"}
	expect(t, test, notSafe).expectCauses(t, redone)
}

// inBothWays runs a test of a program in the sandbox and in place, without a probe and with only some faults.
func inBothWays(t *testing.T, name, only string, run func(*testing.T, *Test)) {
	t.Helper()
	t.Run(name+"/in the sandbox", func(t *testing.T) { run(t, newExperiments(t, name, bookkeeper{only: only})) })
	t.Run(name+"/in place", func(t *testing.T) {
		test := newTest(t, name)
		link := t.TempDir() + "/link" // the tracer's paths have no links
		succeed(t, os.Symlink(test.State, link))
		t.Chdir(link)
		test.Lab.Scenario.Test.Probe, test.Setup.Choice = string(labs.ProbeState), history.Choice{Only: []string{only}}
		run(t, test)
	})
}

func TestExceptionForEachMessageIsAGap(t *testing.T) {
	inBothWays(t, "fails-halfway", "", func(t *testing.T, test *Test) {
		t.Helper()
		test.Setup.Choice.Dry = true
		if gaps := expect(t, test, safe).History.State.Gaps; len(gaps) != 1 || !strings.Contains(gaps[0].Why, "KeyError") {
			t.Errorf("the gaps are %v", gaps)
		}
	})
}

func TestLogThatAProbeReadsGetsFaults(t *testing.T) {
	for name, c := range map[string]struct {
		only    string
		verdict assert.Outcome
	}{"pays-into-a-log": {"before the ack", safe}, "ignores-errors-of-a-log": {"error at write", notSafe}} {
		inBothWays(t, name, c.only, func(t *testing.T, test *Test) {
			t.Helper()
			succeed(t, os.WriteFile("paid.log", nil, 0o666))
			succeed(t, os.WriteFile("paid.sh", []byte("sort -u paid.log"), 0o666))
			test.Lab.Scenario.Test.Probe = "exec: sh paid.sh"          // does not name the file
			test.Setup.Choice.Assume = []history.Assumption{"effects"} // the log itself may repeat a line
			expect(t, test, c.verdict)
		})
	}
}

func TestLogIsAGapIfTheProbeCannotBeTraced(t *testing.T) {
	t.Parallel()
	test := newTest(t, "pays-and-logs")
	test.Setup.Choice.Dry = true
	test.Lab.Scenario.Test.Probe += ` && grep -q 'TracerPid:.0' /proc/self/status`
	if gaps := expect(t, test, safe).History.State.Gaps; len(gaps) != 1 || !strings.HasSuffix(gaps[0].Place, "app.log") {
		t.Errorf("the gaps are %v", gaps)
	}
}
