package stacks

import (
	"context"
	_ "embed" // for the hook

	"github.com/mqlab/mqlab/observe/tracer"
)

//go:embed hooks/stacks.rb
var rubyHook string

// ruby lets the stopped thread run a hook through CRuby's public functions.
type ruby struct{ known, locked, collecting, withLock, eval uint64 }

func openRuby(p *process) runtime {
	rb := &ruby{}
	if !p.link("libruby", map[string]*uint64{
		"ruby_native_thread_p": &rb.known, "ruby_thread_has_gvl_p": &rb.locked, "rb_during_gc": &rb.collecting,
		"rb_thread_call_with_gvl": &rb.withLock, "rb_eval_string": &rb.eval,
	}) {
		return nil
	}
	return rb
}

func (rb *ruby) read(_ context.Context, w tracer.Write) snapshot {
	switch c := w.Caller; {
	case !isTrue(c.Call(rb.known)):
	case !isTrue(c.Call(rb.locked)):
		c.Call(rb.withLock, rb.eval, c.Text(rubyHook))
	case !isTrue(c.Call(rb.collecting)):
		c.Call(rb.eval, c.Text(rubyHook))
	}
	_, s := parseNote(w.Caller.Notes())
	return s
}
