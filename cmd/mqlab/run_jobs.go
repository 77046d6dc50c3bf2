package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/labs/source"
)

// job is a single run of a lab.
type job struct {
	lab      *labs.Lab
	expected *assert.Expected
	round    int
}

// result is the outcome of a job.
type result struct {
	job
	report *assert.Report
	origin brokers.Origin
	dir    string
	took   time.Duration
	skip   string
	err    error
	code   int
}

// jobs loads and checks every lab before any broker is touched.
func (a *app) jobs(names []string, f runFlags) ([]job, error) {
	c, err := a.catalogue()
	if err != nil {
		return nil, usage("%w", err)
	}
	found, err := find(c, names)
	if err != nil {
		return nil, usage("%w", err)
	}
	var jobs []job
	var errs []error
	for _, l := range found {
		if err := l.Apply(f.change); err != nil {
			return nil, usage("%w", err)
		}
		l.HoldPool()
		e, err := read(l)
		errs = append(errs, err)
		for n := range f.repeat {
			jobs = append(jobs, job{l, e, n + 1})
		}
	}
	if err := source.Join(errs...); err != nil {
		return nil, codeError{exitUsage, err}
	}
	return jobs, nil
}

// runAll runs up to f.parallel jobs at a time and prints each result as the job ends. No job
// starts after an interruption.
func (a *app) runAll(ctx context.Context, jobs []job, f runFlags, p *pool) []*result {
	results := make([]*result, len(jobs))
	pending := newJobQueue(jobs, f.parallel)
	var workers sync.WaitGroup
	for worker := range min(f.parallel, len(jobs)) {
		workers.Go(func() {
			for ctx.Err() == nil {
				i, started, ok := pending.take(worker)
				if !ok {
					return
				}
				if p.several {
					a.say("[%d/%d] %s #%d", started, len(jobs), jobs[i].lab.ID, jobs[i].round)
				}
				results[i] = a.runOne(ctx, jobs[i], p)
				a.print(results[i], len(jobs), f)
			}
		})
	}
	workers.Wait()
	return results
}

// runOne runs a lab. If the broker died before the lab started, runOne retries once on a new broker.
func (a *app) runOne(ctx context.Context, j job, p *pool) *result {
	own, err := j.lab.Renumbered(p.opener.State)
	if err == nil && own != j.lab {
		j.lab = own
		j.expected, err = read(own)
	}
	if err != nil {
		return (&result{job: j}).failed(ctx, err)
	}
	res, lost := a.attempt(ctx, j, p, nil)
	if lost != nil {
		res, _ = a.attempt(ctx, j, p, lost)
	}
	return res
}

// attempt runs a job, judges the run and seals the run folder. Errors after the verdict are
// printed but do not change the result. exclude is a runner to avoid. lost is the runner used,
// if its broker died.
func (a *app) attempt(ctx context.Context, j job, p *pool, exclude *runner.Runner) (res *result, lost *runner.Runner) {
	res = &result{job: j, origin: brokers.Origin{Product: j.lab.Product}}
	r, done, err := p.take(ctx, j.lab, exclude)
	if err != nil {
		return res.failed(ctx, err), nil
	}
	defer done()
	res.origin = r.Control.Origin()
	if res.skip = r.Skips(j.lab); res.skip != "" {
		res.code = exitInconclusive
		return res, nil
	}
	start := time.Now()
	ev, err := a.execute(ctx, p.opener, r, j.lab)
	if ev == nil {
		if errors.Is(err, brokers.ErrConnectionLost) && gone(r.Control) {
			lost = r
			if words := brokers.LastWords(r.Control.Log()); words != "" {
				err = fmt.Errorf("%w; the broker is gone, its last log lines: %s", err, words)
			}
		}
		return res.failed(ctx, err), lost
	}
	res.dir = ev.Dir()
	var run *evidence.Run
	if err == nil { // read back from the folder, as `mqlab assert` does later
		run, err = evidence.LoadRun(ev.Dir(), true)
	}
	if err != nil {
		return res.failed(ctx, err), nil
	}
	res.report = assert.Judge(run, j.expected)
	res.code = codeOf(res.report.Outcome())
	if ev.Record.Interrupted {
		res.code = exitInterrupted
	}
	a.mention(res.report.Seal(ev))
	if left := ev.Record.Left; left != "" {
		a.say("mqlab: %s: left behind: %s", j.lab.ID, left)
	}
	res.dir = ev.Dir()
	res.took = time.Since(start)
	return res, nil
}

// failed records that the lab ended without a verdict, and returns r.
func (r *result) failed(ctx context.Context, err error) *result {
	r.err, r.code = err, exitEnvironment
	switch {
	case ctx.Err() != nil:
		r.code = exitInterrupted
	case errors.Is(err, brokers.ErrNotOurs):
		r.err, r.skip, r.code = nil, err.Error(), exitInconclusive
	}
	return r
}
