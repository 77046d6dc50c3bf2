package testreport

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Output is the program's output for each trial, by step.
type Output = []map[string]*launch.Tail

// Save writes a lab and a run folder for each finding, and notes the folders in the history.
// root is the root of all run folders.
func (t *Test) Save(root string, output Output) (runs []*evidence.Run, err error) {
	for i, file := range t.labFiles() {
		run := t.run(i, file)
		if err := t.save(root, run, outputOf(output, i)); err != nil {
			return nil, fmt.Errorf("save the fault %q: %w", t.Findings[i].Fault, err)
		}
		runs = append(runs, run)
		t.History.Folders = append(t.History.Folders, history.Word(filepath.Base(run.Dir)))
		if i < len(t.History.Trials) {
			t.History.Trials[i].Timeline.LastWords = LastWords(run)
		}
	}
	return runs, nil
}

func outputOf(output Output, finding int) map[string]*launch.Tail {
	if finding < len(output) {
		return output[finding]
	}
	return nil
}

func (t *Test) save(root string, run *evidence.Run, output map[string]*launch.Tail) error {
	file := run.Record.Scenario
	l := &scenario.Lab{Product: t.Lab.Product, Name: t.Lab.Name, First: t.Lab.First, File: file}
	folder, err := write(root, l, run, output, nil)
	if err != nil {
		return err
	}
	run.Record.Run = folder.Record.Run
	err = errors.Join(os.WriteFile(file.Path, []byte(file.Text), 0o666), assert.Found(run).Seal(folder))
	run.Dir = folder.Dir()
	return err
}

// SaveWorst writes the run folder of a lab that has a test: the evidence of the worst finding.
// watch gets the timeline; it may be nil. The caller seals the folder.
func (t *Test) SaveWorst(root string, output Output, watch func(evidence.Moment)) (*evidence.Folder, error) {
	i := t.worst()
	return write(root, t.Lab, t.run(i, t.Lab.File), outputOf(output, i), watch)
}

func write(
	root string, l *scenario.Lab, run *evidence.Run, output map[string]*launch.Tail, watch func(evidence.Moment),
) (*evidence.Folder, error) {
	from := run.Record
	folder, err := evidence.New(root, l, strings.ToLower(rand.Text()[:10]), from.Started, watch)
	if err != nil {
		return nil, err
	}
	r := &folder.Record
	r.Broker, r.Version, r.Client = from.Broker, from.Version, from.Client
	r.Finding, r.Ended, r.Complete = from.Finding, from.Ended, true
	for _, m := range run.Moments {
		folder.LineAt(evidence.LogLine{Step: m.Step, File: m.File, Number: m.Line, Text: m.Content}, m.Time)
	}
	for _, s := range run.Steps {
		var text []byte
		for _, l := range s.Lines {
			text = append(append(text, l.Text...), '\n')
		}
		err = errors.Join(err, folder.WriteFile(s.File, text))
	}
	for step, tail := range output {
		err = errors.Join(err, folder.WriteFile(step+evidence.ErrSuffix, *tail))
	}
	return folder, errors.Join(err, folder.Write())
}
