package testreport

import (
	"errors"
	"fmt"
	"os"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Drafts are the run folders of a test in progress. They stay unsealed, because only the whole test
// decides, and they outlive a test that is killed.
type Drafts struct {
	Root  string // of all run folders
	Lab   *scenario.Lab
	Setup history.Setup
	dirs  []string
}

// Add writes the folder of a trial that has just ended. soFar is the outcome of its experiment.
func (d *Drafts) Add(trial history.Trial, soFar string, output map[string]*launch.Tail, filter *secret.Filter) error {
	f := evidence.Finding{
		Fault: trial.Fault.Name, Hazard: string(trial.FaultKind().Hazard), How: string(trial.Kind), Where: trial.Where,
		Outcome: evidence.Inconclusive, Reason: "the test has not ended; so far: " + soFar,
	}
	t := &Test{
		History: &history.History{Setup: d.Setup, Trials: []history.Trial{trial}}, Lab: new(*d.Lab),
		Findings: []evidence.Finding{f},
	}
	t.Hide(filter, os.Environ(), Output{output})
	name := t.Findings[0].Fault
	file := source.File{Path: scenario.Kebab(name) + ".yaml", Text: t.labWith(name, t.History.FaultsOf([]int{0}))}
	l := &scenario.Lab{Product: t.Lab.Product, Name: t.Lab.Name, First: t.Lab.First, File: file}
	folder, err := write(d.Root, l, t.run(0, file), output, nil)
	if folder != nil {
		d.dirs = append(d.dirs, folder.Dir())
	}
	if err != nil {
		return fmt.Errorf("save the fault %q: %w", name, err)
	}
	return nil
}

// Remove removes the folders. Call Remove when the final folders are written.
func (d *Drafts) Remove() (err error) {
	for _, dir := range d.dirs {
		err = errors.Join(err, os.RemoveAll(dir))
	}
	return err
}
