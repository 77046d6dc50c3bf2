package experiment

import (
	"context"
	"errors"

	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// chain is the first run of some faults. It begins as the experiment of one fault, and takes further faults for as long
// as the stores equal the reference. It does not wait for that reference, because it holds a world.
type chain struct {
	runner *runner
	links  []*link
	judged int  // counts the links that have been compared
	passed int  // counts those that have been passed on to the runner
	broken bool // a link has differed from the reference
}

// link is a fault of a chain.
type link struct {
	entry   *entry
	first   bool // got and err are the fault's own experiment
	pace    wait.Pace
	got     run.Recording
	err     error
	cleared *judge.Finding // nil if the chain has not cleared the fault
}

// play returns when the chain has given its world back.
func (c *chain) play(ctx context.Context, e *entry) {
	t, first := c.runner.test, &link{entry: e, first: true}
	c.links = []*link{first}
	_, _ = t.paces.perform(e.pace, e.hazard(), func(pace wait.Pace) (run.Recording, error) { // the links keep the results
		first.pace, first.err = pace, nil // next may pass the link on before this run ends
		got, err := t.pool.perform(ctx, task{canWait: true, perform: func(inWorld context.Context, w run.World) (run.Recording, error) {
			next := func(got run.Recording) (*plan.Fault, wait.Pace) { return c.next(ctx, got) }
			return run.Chain(inWorld, w, e.known, t.scriptOf(e, pace), next)
		}})
		last := c.links[len(c.links)-1]
		last.got, last.err = got.LastEpisode(), err
		if !last.first && errors.Is(err, wait.ErrStirred) {
			t.paces.noteStirred(last.entry.hazard())
		}
		return got, first.err
	})
}

// next implements run.Next.
func (c *chain) next(ctx context.Context, got run.Recording) (*plan.Fault, wait.Pace) {
	r, chains := c.runner, &c.runner.chains
	if !chains.areAllowed() {
		return nil, 0
	}
	c.links[len(c.links)-1].got = got.LastEpisode()
	script, shared := chains.scriptFor(c.episodes())
	prefixes, ready := chains.peek(script)
	length := len(script.Messages())
	if ready {
		c.judge(prefixes)
		length = len(prefixes)
	}
	isUsedUp := c.broken || c.links[0].entry.fault.NeedsOwnWorld()
	if isUsedUp || r.test.pool.isNeeded() || !r.mayExtend() {
		return nil, 0
	}
	e := r.take(ctx, func(e *entry) bool {
		return chains.admits(e.fault) && judge.Cover(length, len(got.Sent), messagesOf(e.fault))
	})
	if e == nil {
		return nil, 0
	}
	chains.begun.Store(true)
	if shared && !ready {
		r.running.Go(func() { chains.prefixes(ctx, script) })
	}
	c.passOn(ctx, max(1, c.judged))
	l := &link{entry: e, pace: e.pace}
	if l.pace == wait.Long {
		l.pace = r.test.paces.quickest(e.hazard())
	}
	c.links = append(c.links, l)
	return &e.fault, l.pace
}

// messagesOf returns how many messages an episode usually has, with its lead-in and its follow-up.
func messagesOf(f plan.Fault) int { return max(1, f.Messages) + f.Meanwhile + 2 }

// end passes the remaining links on. A single link needs no reference of chains, but can do with it.
func (c *chain) end(ctx context.Context) {
	if chains := &c.runner.chains; chains.areAllowed() && !c.broken {
		script, _ := chains.scriptFor(c.episodes())
		if _, ready := chains.peek(script); ready || len(c.links) > 1 {
			c.judge(chains.prefixes(ctx, script))
		}
	}
	c.passOn(ctx, len(c.links))
}

func (c *chain) episodes() (all []run.Recording) {
	for _, l := range c.links {
		all = append(all, l.got)
	}
	return all
}

// judge compares the links up to the first that differs.
func (c *chain) judge(prefixes judge.Prefixes) {
	t, episodes := c.runner.test, c.episodes()
	for ; c.judged < len(c.links) && !c.broken; c.judged++ {
		l := c.links[c.judged]
		var found *judge.Finding
		var equal bool
		if l.err == nil && !t.paces.isRuledOut(l.pace) {
			found, equal = t.judge.Clear(episodes[:c.judged+1], prefixes)
		}
		l.cleared, c.broken = found, !equal
		if found != nil || !l.first { // a first link is never wasted
			c.runner.chains.count(l.entry.hazard(), found != nil)
		}
	}
}

// passOn lets the runner finish the faults of the first links.
func (c *chain) passOn(ctx context.Context, links int) {
	for ; c.passed < links; c.passed++ {
		l := *c.links[c.passed]
		c.runner.running.Go(func() { l.entry.finish(c.runner.carryOut(ctx, l)) })
	}
}
