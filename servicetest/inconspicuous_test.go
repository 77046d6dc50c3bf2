//go:build linux && (amd64 || arm64)

package servicetest

import (
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/servicetest/history"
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

func TestExceptionForEachMessageIsAGap(t *testing.T) {
	t.Parallel()
	test := newExperiments(t, "fails-halfway", bookkeeper{})
	test.Setup.Choice.Dry = true
	if gaps := expect(t, test, safe).History.State.Gaps; len(gaps) != 1 || !strings.Contains(gaps[0].Why, "KeyError") {
		t.Errorf("the gaps are %v", gaps)
	}
}

func TestLogThatAProbeReadsGetsFaults(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		only    string
		verdict assert.Outcome
	}{"pays-into-a-log": {"before the ack", safe}, "ignores-errors-of-a-log": {"error at write", notSafe}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newExperiments(t, name, bookkeeper{only: c.only})
			succeed(t, os.WriteFile(test.State+"/paid.log", nil, 0o666))
			succeed(t, os.WriteFile(test.State+"/paid.sh", []byte("sort -u paid.log"), 0o666))
			test.Lab.Scenario.Test.Probe = "exec: cd " + test.State + "; sh paid.sh" // does not name the file
			test.Setup.Choice.Assume = []history.Assumption{"effects"}               // the log itself may repeat a line
			expect(t, test, c.verdict)
		})
	}
}
