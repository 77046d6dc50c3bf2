package stacks

import (
	"context"
	_ "embed" // for the hook
	"fmt"

	"github.com/mqlab/mqlab/observe/tracer"
)

//go:embed hooks/stacks.py
var pythonHook string

// python lets the stopped thread run a hook through CPython's public functions, which are the same in all versions.
type python struct{ initialized, threadState, lock, unlock, raised, run uint64 }

func openPython(p *process) runtime {
	py := &python{}
	if !p.link("libpython", map[string]*uint64{
		"Py_IsInitialized": &py.initialized, "PyGILState_GetThisThreadState": &py.threadState,
		"PyGILState_Ensure": &py.lock, "PyGILState_Release": &py.unlock,
		"PyErr_Occurred": &py.raised, "PyRun_SimpleStringFlags": &py.run,
	}) {
		return nil
	}
	return py
}

func (py *python) read(_ context.Context, w tracer.Write) snapshot {
	c := w.Caller
	// The thread of a C library may hold a lock for which the holder of the interpreter's lock waits.
	if !isTrue(c.Call(py.initialized)) || c.Call(py.threadState) == 0 {
		return snapshot{}
	}
	defer c.Call(py.unlock, c.Call(py.lock))
	if c.Call(py.raised) == 0 {
		c.Call(py.run, c.Text(fmt.Sprintf("exec(%q, {})", pythonHook)), 0)
	}
	_, s := parseNote(c.Notes())
	return s
}

// isTrue reads a C int from a register.
func isTrue(result uint64) bool { return uint32(result) != 0 }
