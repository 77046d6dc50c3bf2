package main

import (
	"io"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
	"github.com/mqlab/mqlab/report"
)

func TestRealLetsNoLabBeSkipped(t *testing.T) {
	t.Parallel()
	for choice, want := range map[string]report.Run{
		compose.Native: {Outcome: assert.Skipped, Exit: exit.Inconclusive},
		compose.Real:   {Outcome: report.Failed, Exit: exit.Environment},
	} {
		a, f := newApp(io.Discard, io.Discard), runFlags{repeat: 1, runs: t.TempDir()}
		// The simulated broker stands in for an installed one that lacks a capability.
		o := &compose.Opener{Registry: products.Registry(), State: t.TempDir(), Product: brought,
			Providers: map[string]compose.Provider{compose.Native: native.InProcess{}}}
		p := a.newPool(o, orPanic(compose.ParseChoices(o.Registry, []string{choice})), f, false)
		got := a.runOne(t.Context(), orPanic(a.jobs([]string{"rabbitmq/broker-kill"}, f))[0], p).run()
		p.Close(t.Context())
		if got.Outcome != want.Outcome || got.Exit != want.Exit || !strings.Contains(got.Skip+got.Error, "requires storage") {
			t.Errorf("--broker %s: got %+v", choice, got)
		}
	}
}
