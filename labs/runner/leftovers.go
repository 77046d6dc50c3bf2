package runner

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/labs"
)

// leftover is the record of a run that goes on: what the next run has to remove
// from the broker if this one is killed. Its mqlab holds it locked. It holds no
// secret.
type leftover struct {
	Run         string              `json:"run"`
	Product     string              `json:"product"`
	Address     string              `json:"address"` // without the password
	Destination brokers.Destination `json:"destination"`
	Group       string              `json:"group,omitempty"` // who reads it
}

// remember writes the record of a run on a broker that outlives it; it is nil
// for one that does not.
func (r *Runner) remember(l *labs.Lab, id string, d brokers.Destination) (*process.Lock, error) {
	if !r.outlived() || d.Suffix == "" {
		return nil, nil
	}
	b, err := json.Marshal(leftover{Run: id, Product: l.Product, Address: r.Control.Origin().Address.String(), Destination: d, Group: d.Group})
	dir := filepath.Join(r.State, "runs")
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	var record *process.Lock
	if err == nil {
		record, err = process.NewLock(filepath.Join(dir, id+".json"), b)
	}
	if err != nil {
		return nil, fmt.Errorf("remember the run: %w", err)
	}
	return record, nil
}

// Sweep removes from the broker what killed runs have left on it and returns
// how many there were.
func (r *Runner) Sweep(ctx context.Context) (swept int, err error) {
	o := r.Control.Origin()
	err = killed(r.State, func(rec leftover) (bool, error) {
		if rec.Product != o.Product || rec.Address != o.Address.String() {
			return false, nil
		}
		rec.Destination.Suffix, rec.Destination.Group = rec.Run, rec.Group
		if err := r.Driver.Remove(ctx, o.Address, rec.Destination); err != nil {
			return false, fmt.Errorf("remove what the killed run %s left: %w", rec.Run, err)
		}
		swept++
		return true, nil
	})
	return swept, err
}

// Forget removes the records of killed runs on a broker that is gone, with all
// that they had left there.
func Forget(state string, broker brokers.Address) error {
	return killed(state, func(rec leftover) (bool, error) {
		at, err := brokers.ParseAddress(rec.Address)
		return err == nil && at.URL().Host == broker.URL().Host, err
	})
}

// killed visits the records of killed runs; those that have served go.
func killed(state string, visit func(leftover) (served bool, err error)) error {
	return process.Orphans(filepath.Join(state, "runs"), func(path string) (bool, error) {
		var rec leftover
		b, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(b, &rec)
		}
		if err != nil {
			return false, fmt.Errorf("read the record of a killed run, %s: %w", path, err)
		}
		return visit(rec)
	})
}
