package designs

import (
	"context"
	"embed"
	"errors"
	"fmt"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

//go:embed *.go
var sources embed.FS

// ListingOf returns a design's file from the comment of Handle on. The lines come from the stacks of a rehearsal, so
// they cannot drift from the code.
func ListingOf(name string) (scenario.Listing, error) {
	l := scenario.Listing{File: strings.ReplaceAll(name, "-", "_") + ".go"}
	d, err := New(name)
	if err != nil {
		return l, err
	}
	text, err := sources.ReadFile(l.File)
	if err != nil {
		return l, fmt.Errorf("read the source of %s: %w", name, err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	numberOf := func(part string) int {
		return 1 + slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, part) })
	}
	l.First = numberOf("// Handle ")
	l.Lines = lines[l.First-1:]
	entry := numberOf(") Handle(")
	fresh, known, begun := &rehearsal{}, &rehearsal{known: true}, &rehearsal{known: true, begun: true}
	for _, r := range []*rehearsal{fresh, known, begun} {
		r.file, r.lines = l.File, map[string]int{"received": entry, string(gate.AfterDelivery): entry}
		if err := r.play(d); err != nil {
			return l, fmt.Errorf("rehearse the design %s: %w", name, err)
		}
	}
	l.New, l.Known = begun.lines, known.lines // work that has only begun counts as new
	maps.Copy(l.New, fresh.lines)
	return l, nil
}

// rehearsal stands in for everything around a design, and notes the line of each call.
type rehearsal struct {
	file         string
	known, begun bool // the state of the message's marker

	mu    sync.Mutex // a pool calls from several goroutines
	lines map[string]int
}

func (r *rehearsal) play(d Design) error {
	ctx := context.Background() // nothing waits
	w := &Work{Redelivered: r.known, Store: r, Sink: r, Markers: r,
		Reach:   func(_ context.Context, cp gate.Checkpoint) error { r.note(string(cp)); return nil },
		Confirm: func(context.Context) error { r.note("acknowledged"); return nil },
		Log:     func(status string, _ ...scenario.Pair) { r.note(status) },
		Blame:   func(err error) error { return err },
	}
	return errors.Join(d.Handle(ctx, w), d.Drain(ctx))
}

// note records the innermost line of the design's own file.
func (r *rehearsal) note(words ...string) {
	callers := make([]uintptr, 32)
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers)])
	f, more := frames.Next()
	for more && path.Base(f.File) != r.file {
		f, more = frames.Next()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, word := range words {
		r.lines[word] = f.Line
	}
}

func (r *rehearsal) unique() error {
	if r.known {
		return ErrDuplicate
	}
	return nil
}

func (r *rehearsal) InTx(_ context.Context, f func(Tx) error) error       { return f(r) }
func (r *rehearsal) Written(context.Context, string) (bool, error)        { return r.known, nil }
func (r *rehearsal) Claimed(context.Context, string) (bool, error)        { return r.known, nil }
func (r *rehearsal) Begun(context.Context, string) (bool, error)          { return r.begun, nil }
func (r *rehearsal) Begin(ctx context.Context, key string) error          { return r.Claim(ctx, key) }
func (r *rehearsal) Finish(context.Context, string) error                 { return nil }
func (r *rehearsal) Delete(context.Context, string) error                 { return nil }
func (r *rehearsal) Credit(context.Context, scenario.Order) error         { return nil }
func (r *rehearsal) Insert(context.Context, scenario.Order, string) error { return r.unique() }
func (r *rehearsal) Flow(context.Context, string, scenario.Order) error   { return r.unique() }

func (r *rehearsal) Claim(context.Context, string) error {
	r.note("marker_committed")
	return r.unique()
}

func (r *rehearsal) Set(ctx context.Context, key string) (bool, error) {
	return r.Claim(ctx, key) == nil, nil
}

func (r *rehearsal) Pay(context.Context, scenario.Order, string) (int64, error) {
	if r.known {
		return 0, nil
	}
	return 1, nil
}

func (r *rehearsal) Affect(context.Context) error {
	r.note("effect_done", "effect_repeated", "effect_refused")
	return nil
}

func (r *rehearsal) Affected(context.Context) (bool, error) {
	r.note("effect_asked")
	return false, nil
}
