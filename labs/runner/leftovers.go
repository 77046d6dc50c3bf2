package runner

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/scenario"
)

// leftover tells the next run which destination to remove if this run is killed. The running mqlab
// keeps the file locked. The record must not contain secrets.
type leftover struct {
	Run         string              `json:"run"`
	Product     string              `json:"product"`
	Address     string              `json:"address"` // without the password
	Destination brokers.Destination `json:"destination"`
	Group       string              `json:"group,omitempty"` // the consumer group
}

// remember writes and locks the run's leftover record. The lock is nil if the run can leave
// nothing behind.
func (r *Runner) remember(l *scenario.Lab, id string, d brokers.Destination) (*process.Lock, error) {
	if !r.outlived() || d.Suffix == "" {
		return nil, nil
	}
	b, err := json.Marshal(leftover{
		Run:         id,
		Product:     l.Product,
		Address:     r.Control.Origin().Address.String(),
		Destination: d,
		Group:       d.Group,
	})
	dir := filepath.Join(r.State, "runs")
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	var record *process.Lock
	if err == nil {
		record, err = process.NewLock(filepath.Join(dir, id+".json"), b)
	}
	if err != nil {
		return nil, fmt.Errorf("write the run's clean-up record: %w", err)
	}
	return record, nil
}

// Sweep removes the destinations of killed runs from the broker and returns their number.
func (r *Runner) Sweep(ctx context.Context) (swept int, err error) {
	o := r.Control.Origin()
	err = killed(r.State, func(rec leftover) (bool, error) {
		if rec.Product != o.Product || rec.Address != o.Address.String() {
			return false, nil
		}
		rec.Destination.Suffix, rec.Destination.Group = rec.Run, rec.Group
		if err := r.Driver.Remove(ctx, o.Address, rec.Destination); err != nil {
			return false, fmt.Errorf("clean up after the killed run %s: %w", rec.Run, err)
		}
		swept++
		return true, nil
	})
	return swept, err
}

// Forget removes the records of killed runs on a broker that no longer exists.
func Forget(state string, broker brokers.Address) error {
	return killed(state, func(rec leftover) (bool, error) {
		at, err := brokers.ParseAddress(rec.Address)
		return err == nil && at.URL().Host == broker.URL().Host, err
	})
}

// killed calls visit for the record of each killed run, and deletes the record if visit returns
// true.
func killed(state string, visit func(leftover) (done bool, err error)) error {
	return process.Orphans(filepath.Join(state, "runs"), func(path string) (bool, error) {
		var rec leftover
		b, err := textfile.ReadBytes(path, textfile.Small)
		if err == nil {
			err = json.Unmarshal(b, &rec)
		}
		if err != nil {
			return false, fmt.Errorf("read the record of a killed run, %s: %w", path, err)
		}
		return visit(rec)
	})
}
