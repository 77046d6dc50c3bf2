package testcmd

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/interactive"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/secret"
	"github.com/mqlab/mqlab/labs/propose"
	"github.com/mqlab/mqlab/labs/source"
)

// findProbe proposes probes. A guessed probe may accuse a right program, so the user must choose.
func (l *learner) findProbe(ctx context.Context) error {
	proposals, err := l.scout(ctx)
	if err != nil {
		return err
	}
	proposals = slices.DeleteFunc(proposals, func(p propose.Proposal) bool {
		if p.Flags == nil {
			l.Say("%s", l.printable(p.About))
		}
		return p.Flags == nil
	})
	if len(proposals) == 0 {
		return exit.Usagef("the messages' numbers are in none of the places that mqlab can search; " +
			"write a --probe, as `mqlab test --help` describes")
	}
	l.Say("A probe lists the finished work, and no markers or logs; --probe state compares all stores instead. The messages went to:")
	for i, p := range proposals {
		l.Note("%d. %s", i+1, l.printable(p.About))
		l.Say("   %s", l.command(p.Flags))
	}
	if strings.Contains(l.command(nil), secret.Mask) {
		l.Say("If you copy a command, put your secrets back in place of %s.", secret.Mask)
	}
	if !interactive.Attended() {
		return exit.Usagef("choose a probe, and run its command")
	}
	n := interactive.Choose(ctx, len(proposals), func() {
		l.Say("Which probe lists the finished work? Type its number, or press Enter to stop.")
	})
	if n == 0 {
		return exit.Usagef("no probe was chosen")
	}
	if name, password, needed := strings.Cut(proposals[n-1].Login, "="); needed {
		if err := os.Setenv(name, password); err != nil {
			return exit.EnvironmentError(fmt.Errorf("set %s for the probe: %w", name, err))
		}
	}
	return l.set(proposals[n-1].Flags...)
}

// printable hides the secrets and the control characters of a text that comes from the program's data.
func (l *learner) printable(text string) string {
	return source.Printable(filterOf(l.sketch()).Hide(text), ' ')
}

// scout does a baseline run without a probe, and looks where the messages went.
func (l *learner) scout(ctx context.Context) ([]propose.Proposal, error) {
	f := *l.test
	f.probes, f.Dry = []string{"exec: true"}, true // the engine does not read this probe
	if err := f.complete(); err != nil {
		return nil, err
	}
	o, err := l.Opener()
	if err != nil {
		return nil, err
	}
	defer l.close(o)
	p := l.Pool(o, f.choices, f.runs, f.timeout)
	defer p.Close(ctx)
	lab := f.lab()
	r, done, err := p.Take(ctx, lab)
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	defer done()
	t := l.newTest(r, lab)
	t.Protocol.Login, t.Setup.Choice, t.Setup.Scout = f.login, f.Choice, true
	judged, result, err := l.perform(ctx, o, t, "", nil)
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	if judged.BaselineFailed() && (result.Proposals == nil || judged.History.Course.Stuck) {
		why := source.Printable(judged.Findings[0].Reason, ' ')
		return nil, exit.With(exit.Inconclusive, fmt.Errorf("no probe was found, because the baseline run failed: %s", why))
	}
	return result.Proposals, nil
}
