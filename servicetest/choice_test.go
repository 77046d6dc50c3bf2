//go:build linux && (amd64 || arm64)

package servicetest

import (
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestChoice(t *testing.T) {
	t.Parallel()
	only, duplicated := []string{"Before the ack"}, []string{"duplicated"}
	accepting := func(line string) history.Choice { return history.Choice{Only: only, Accept: []string{line}} }
	neverStrikes := history.Choice{Only: []string{"at a write after its ack"}}
	atPublish := history.Choice{Only: []string{"before publish"}, Allow: duplicated}
	for name, c := range map[string]struct {
		program string
		choice  history.Choice
		verdict assert.Outcome
		cause   cause
	}{
		"a part":             {"idempotent", history.Choice{Only: only}, safe, none},
		"no such fault":      {"idempotent", history.Choice{Only: append(only, "nonesuch")}, assert.Inconclusive, none},
		"nothing has struck": {"idempotent", neverStrikes, assert.Inconclusive, none},
		"allowed":            {"appends", history.Choice{Allow: duplicated}, safe, redone},
		"accepted":           {"appends", accepting("duplicated: before the ack"), safe, redone},
		"another outcome":    {"appends", accepting("lost: before the ack"), notSafe, redone},
		"a loss behind a duplicate": {
			"duplicate-without-event", atPublish, notSafe, eventLost,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, c.program)
			test.Setup.Choice = c.choice
			test.Setup.Choice.Skip = beyondCrashes()
			expectRecorded(t, test, c.verdict).expectCauses(t, c.cause)
		})
	}
}
