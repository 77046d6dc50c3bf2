package state

import (
	"context"
	"sync"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

// ProbedFiles holds the files that the commands of probes have read. Numbers in a name do not count. It needs no lock.
type ProbedFiles struct {
	names   sync.Map
	checked sync.Map // see Prober.CheckLogs
}

// Add notes a file.
func (f *ProbedFiles) Add(path string) { f.names.Store(moment.General(path), true) }

// Has reports whether a command has read a file.
func (f *ProbedFiles) Has(path string) bool {
	_, read := f.names.Load(moment.General(path))
	return read
}

// addLogs marks the log files of a line as checked, and reports whether any of them is new.
func (f *ProbedFiles) addLogs(line moment.Line) (added bool) {
	for _, m := range line {
		if m.Log && m.Verb != moment.Send {
			_, known := f.checked.Swap(moment.General(m.Target), true)
			added = added || !known
		}
	}
	return added
}

// CheckLogs finds out whether the command of a probe reads a file that was taken for a log. Such a file holds work, and
// must get faults. Each new log costs one traced run of the commands. The usual looks stay untraced, because some
// commands, such as sudo, do not work under a tracer.
func (p *Prober) CheckLogs(ctx context.Context, line moment.Line) {
	if !p.Files.addLogs(line) {
		return
	}
	ctx = probe.NotingReads(ctx, func(path string) {
		if moment.IsLog(path) {
			p.Files.Add(path)
		}
	})
	for _, result := range p.results {
		if result.probe.Kind == labs.ProbeCommand {
			_, _ = p.rows(ctx, result.probe) // the next look reports a command that fails
		}
	}
}
