//go:build linux && (amd64 || arm64)

package servicetest

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/run"
)

func newMockTest(t *testing.T, program, address string) *Test {
	t.Helper()
	test := newTest(t, program, "SHOP="+address)
	test.Lab.Scenario.Test.Probe, test.Lab.Scenario.Test.Mocks = "mock", []string{address}
	test.Setup.Choice.Skip = slices.DeleteFunc(fault.Hazards(), func(h fault.Hazard) bool { return h == fault.Errors })
	return test
}

func TestMock(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for _, address := range []string{"https://pay.example.test", "http://localhost:9"} {
		for program, verdict := range map[string]assert.Outcome{
			"retries-with-a-key": safe, "retries-without-a-key": notSafe, "ignores-a-503": notSafe,
		} {
			t.Run(program+" at "+address, func(t *testing.T) {
				t.Parallel()
				expect(t, newMockTest(t, program, address), verdict).expectCauses(t, hazardPrograms[program].cause)
			})
		}
	}
}

func TestProgramThatDistrustsTheMockIsToldSo(t *testing.T) {
	t.Parallel()
	test := newMockTest(t, "ignores-a-503", "https://pay.example.test")
	settings := test.Lab.Scenario.Test
	settings.Command = append([]string{"env", "-u", "SSL_CERT_FILE"}, settings.Command...)
	r := expect(t, test, assert.Inconclusive)
	if c := r.Clues; !strings.Contains(c.Unmocked, "does not accept mqlab's certificate for pay.example.test") {
		t.Errorf("the clues are %+v", c)
	}
	// The program ends at every start, so the baseline run need not wait.
	if c, waited := r.Clues, r.History.Trials[0].Stall.Waited; c.Exits == 0 || !strings.Contains(c.Errors[0], "x509") ||
		waited >= run.Patience(&test.Lab.Scenario) {
		t.Errorf("the baseline run has waited for %s, and the clues are %+v", waited, c)
	}
}

func TestBaselineRunNamesTheDeadLetters(t *testing.T) {
	t.Parallel()
	test := newTest(t, "dead-letters-after-an-error")
	test.Lab.Scenario.Message = "no/such/folder/{n}"
	expectRefusal(t, test, "the program has set all messages aside in dead")
}
