package probe

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/scenario"
)

func readCommand(ctx context.Context, p scenario.Probe) ([]string, error) {
	var out strings.Builder
	via := passageOf(ctx)
	env := (&exec.Cmd{Env: append(os.Environ(), via.env...)}).Environ()
	t := tracer.Options{Command: []string{"sh", "-c", p.Target}, Env: env}
	if note, wanted := ctx.Value(readsKey{}).(func(string)); wanted {
		dir := via.fence.View().Dir
		if dir == "" {
			dir, _ = syscall.Getwd() // without symbolic links, like the tracer's paths; after an error, those stay absolute
		}
		t.Answered = func(tracer.Change) {}
		t.Reading = func(path string) { note(strings.TrimPrefix(path, dir+"/")) }
	}
	_, err := via.run(ctx, t, &out)
	return strings.Split(out.String(), "\n"), err
}

type readsKey struct{}

// NotingReads returns a context in which a command is traced, and reports each file that it reads. note must not block.
func NotingReads(ctx context.Context, note func(path string)) context.Context {
	return context.WithValue(ctx, readsKey{}, note)
}

type seedEnvKey struct{}

// SeedingWith returns a context in which the command of a seed gets further variables.
func SeedingWith(ctx context.Context, env []string) context.Context {
	return context.WithValue(ctx, seedEnvKey{}, env)
}

func seedCommand(ctx context.Context, p scenario.Probe) error {
	via := passageOf(ctx)
	env, _ := ctx.Value(seedEnvKey{}).([]string)
	t := tracer.Options{Command: []string{"sh", "-c", p.Target}, Env: slices.Concat(env, via.env)}
	return via.fence.Escort(t, func(t tracer.Options) (error, error) { return via.run(ctx, t, io.Discard) })
}

// run traces a command only to lead its connections or to note its reads. err quotes standard error, and refusal is the tracer's.
func (p passage) run(ctx context.Context, t tracer.Options, out io.Writer) (refusal, err error) {
	errs := new(launch.Tail)
	defer func() { err = errs.Explain(err) }()
	if p.fence.Leads() {
		t.Clock = p.clock
	} else if t.Route == nil && t.Reading == nil {
		c := exec.CommandContext(ctx, t.Command[0], t.Command[1:]...)
		c.Env, c.Stdout, c.Stderr, c.WaitDelay = t.Env, out, errs, time.Second // a child of the shell can keep the pipes open
		return nil, c.Run()
	}
	if p.fence != nil {
		defer p.fence.Guide(ctx, &t)()
	}
	h, err := launch.StartHelper(t, out, errs)
	if err != nil {
		return nil, err
	}
	defer h.Close()
	err = h.Wait(ctx)
	select {
	case <-h.Done():
	case <-ctx.Done():
	case <-time.After(time.Second): // as above
		err = cmp.Or(err, exec.ErrWaitDelay)
	}
	return h.Refused(), err
}
