package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/native"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/labs/scheduler"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// job is a single run of a lab.
type job struct {
	lab      *scenario.Lab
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

// ran reports whether the job has a verdict.
func (r *result) ran() bool { return r.report != nil }

// jobs loads and checks every lab before any broker is touched.
func (a *app) jobs(names []string, f runFlags) ([]job, error) {
	c, err := a.catalogue()
	if err != nil {
		return nil, exit.Usagef("%w", err)
	}
	found, err := find(c, names)
	if err != nil {
		return nil, exit.Usagef("%w", err)
	}
	a.warnOfEncoding(found)
	var jobs []job
	var errs []error
	for _, l := range found {
		if err := l.Apply(f.change); err != nil {
			return nil, exit.Usagef("%w", err)
		}
		l.HoldPool()
		e, err := read(l)
		errs = append(errs, err)
		for n := range f.repeat {
			jobs = append(jobs, job{l, e, n + 1})
		}
	}
	switch err := source.Join(errs...); {
	case err == nil:
		return jobs, nil
	case f.change != scenario.Change{}: // the files alone may be valid
		return nil, exit.Usagef("the lab is invalid with%s:\n%w", f.change, err)
	default:
		return nil, exit.With(exit.Usage, err)
	}
}

// poolFor returns the brokers for the jobs. A single job shows its steps, and its simulated broker
// runs in this process unless the broker must die or stay.
func (a *app) poolFor(jobs []job, o *compose.Opener, f runFlags) *scheduler.Pool {
	single := len(jobs) == 1
	if single && !f.keep && !jobs[0].lab.Scenario.OwnBroker() {
		o.Providers[compose.Embedded] = native.InProcess{}
	}
	return a.newPool(o, f.choices, f, single)
}

// runAll runs the jobs, and calls begins and ends for each, from any goroutine. The result of a job is nil if an
// interruption came before its start.
func (a *app) runAll(ctx context.Context, jobs []job, f runFlags, begins func(j job, started int), ends func(*result)) ([]*result, error) {
	opener, err := a.opener()
	if err != nil {
		return nil, err
	}
	defer a.close(opener)
	p := a.poolFor(jobs, opener, f)
	defer p.Close(ctx)
	results, all := make([]*result, len(jobs)), make([]*scenario.Lab, len(jobs))
	for i, j := range jobs {
		all[i] = j.lab
	}
	p.Each(ctx, all, f.parallel, func(i, started int) {
		begins(jobs[i], started)
		results[i] = a.runOne(ctx, jobs[i], p)
		ends(results[i])
	})
	return results, nil
}

// runOne runs a job with new message numbers.
func (a *app) runOne(ctx context.Context, j job, p *scheduler.Pool) *result {
	own, err := j.lab.Renumbered(p.Opener.State)
	if err == nil && own != j.lab {
		j.lab = own
		j.expected, err = read(own)
	}
	res := &result{job: j, origin: brokers.Origin{Product: j.lab.Product}}
	if err == nil {
		err = p.Use(ctx, j.lab, func(r *runner.Runner) error { return a.runOn(ctx, p.Opener, r, res) })
	}
	if res.skip != "" && compose.DemandsReal(j.lab.Product, p.Choices) { // a gate must not pass without the lab
		res.skip, err = "", fmt.Errorf("--broker real lets no lab be skipped: %s", res.skip)
	}
	if err != nil {
		return res.failed(ctx, err)
	}
	return res
}

// runOn runs a job, judges the run, seals the run folder and fills in res. runOn returns an error only
// if the lab could not start. Errors after the verdict are printed but do not change the result.
func (a *app) runOn(ctx context.Context, o *compose.Opener, r *runner.Runner, res *result) error {
	res.origin = r.Control.Origin()
	if res.skip = r.Skips(res.lab); res.skip != "" {
		res.code = exit.Inconclusive
		return nil
	}
	start := time.Now()
	ev, err := a.execute(ctx, o, r, res.lab)
	if ev == nil {
		return err
	}
	res.dir = ev.Dir()
	var run *evidence.Run
	if err == nil { // read back from the folder, as `mqlab assert` does later
		run, err = evidence.LoadRun(ev.Dir(), true)
	}
	if err != nil {
		res.failed(ctx, err)
		return nil
	}
	res.report = assert.Judge(run, res.expected)
	res.code = exit.CodeOf(res.report.Outcome())
	if ev.Record.Interrupted {
		res.code = exit.Interrupted
	}
	a.Mention(res.report.Seal(ev))
	if left := ev.Record.Left; left != "" {
		a.Say("mqlab: %s: left behind: %s", res.lab.ID, left)
	}
	res.dir = ev.Dir()
	res.took = time.Since(start)
	return nil
}

// failed records that the lab ended without a verdict, and returns r.
func (r *result) failed(ctx context.Context, err error) *result {
	r.err, r.code = err, exit.Environment
	switch {
	case ctx.Err() != nil:
		r.code = exit.Interrupted
	case errors.Is(err, brokers.ErrNotOurs):
		r.err, r.skip, r.code = nil, err.Error(), exit.Inconclusive
	}
	return r
}

// execute runs a lab's steps or its test.
func (a *app) execute(ctx context.Context, o *compose.Opener, r *runner.Runner, l *scenario.Lab) (*evidence.Folder, error) {
	if l.Scenario.Test == nil {
		return r.Run(ctx, l)
	}
	return a.tester().Replay(ctx, o, r, l)
}
