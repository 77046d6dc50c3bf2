package probes

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Files holds the files that the commands of probes have read. Numbers in a name do not count. It is safe for
// concurrent use.
type Files struct {
	names   sync.Map
	checked sync.Map // for each log, whether a trace of the commands has succeeded
}

// Add notes a file.
func (f *Files) Add(path string) { f.names.Store(moment.General(path), true) }

// Has reports whether a command has read a file.
func (f *Files) Has(path string) bool {
	_, read := f.names.Load(moment.General(path))
	return read
}

// unchecked returns the log files of a line for which no trace has succeeded.
func (f *Files) unchecked(line moment.Line) (logs []string) {
	for _, m := range line {
		name := moment.General(m.Target)
		if traced, _ := f.checked.Load(name); m.Log && m.Verb != moment.Send && traced != true {
			logs = append(logs, name)
		}
	}
	return logs
}

// CheckLogs finds out whether the command of a probe reads a file that was taken for a log. Such a file holds work, and
// must get faults. The commands get a traced run of their own, because some, such as sudo, do not work under a tracer.
func (p *Prober) CheckLogs(ctx context.Context, line moment.Line) {
	logs := p.Files.unchecked(line)
	if readable := p.Err() == nil && !p.Profile.Guesses.Exclusive; logs == nil || !readable {
		return
	}
	ctx = probe.NotingReads(ctx, func(path string) {
		if moment.IsLog(path) {
			p.Files.Add(path)
		}
	})
	traced := true
	for _, result := range p.results {
		if result.probe.Kind == scenario.ProbeCommand {
			_, err := p.rows(ctx, result.probe)
			traced = traced && err == nil
		}
	}
	for _, name := range logs {
		p.Files.checked.Store(name, traced)
	}
}

// untracedLogs returns a gap for each log that a command may read unseen.
func (p *Prober) untracedLogs() (gaps []history.Gap) {
	for key, traced := range p.Files.checked.Range {
		if name := key.(string); traced == false && !p.Files.Has(name) && !p.Test.Exempts(name) {
			gaps = append(gaps, history.Gap{Place: name, Why: "it was taken for a log and got no faults, but the probe may read it, and fails when mqlab traces it"})
		}
	}
	slices.SortFunc(gaps, func(a, b history.Gap) int { return cmp.Compare(a.Place, b.Place) })
	return gaps
}
