package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// moments is the number of kills per broker. MQLAB_TEST_MOMENTS overrides the number.
const moments = 3

// TestKillAtMoments kills mqlab at several moments of a run, on simulated brokers and on the
// real brokers in MQLAB_TEST_BROKER_*. The roles must exit, and the next run must delete the
// leftover destinations.
func TestKillAtMoments(t *testing.T) {
	t.Parallel()
	many := moments
	if text := os.Getenv("MQLAB_TEST_MOMENTS"); text != "" {
		var err error
		if many, err = strconv.Atoi(text); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range products.All() {
		t.Run(p.Driver.Name()+"/embedded", func(t *testing.T) {
			t.Parallel()
			m := newMqlab(t)
			at := m.cli().Up(p.Driver.Name())
			killAtMoments(m, p.Driver, at, time.Duration(many))
		})
		t.Run(p.Driver.Name()+"/real", func(t *testing.T) {
			t.Parallel()
			at := brokertest.RealBroker(t, p.Driver)
			m := newMqlab(t)
			m.env = append(m.env, "MQLAB_BROKER="+at.URL().String())
			killAtMoments(m, p.Driver, at, time.Duration(many))
		})
	}
}

func killAtMoments(m *mqlab, d brokers.Driver, at brokers.Address, many time.Duration) {
	t, lab, kept := m.t, d.Name()+"/consumer-crash", len(m.cli().Processes())
	start := time.Now()
	m.must(0, "run", lab)
	whole := time.Since(start)
	for n := range many {
		c, _ := m.cli().Start("run", lab)
		time.Sleep(whole * (n + 1) / (many + 1)) // spreads the kills evenly over a run
		c.Process.Kill()                         //nolint:errcheck // the process may have exited
		c.Wait()                                 //nolint:errcheck // killed by the test
		clitest.Eventually(t, "the roles end", func() bool { return len(m.cli().Processes()) <= kept })
		left := m.left()
		m.must(0, "run", d.Name()+"/basic")
		for _, dest := range left {
			i, err := d.OpenInspector(t.Context(), at)
			if err != nil {
				t.Fatal(err)
			}
			_, err = i.State(t.Context(), dest)
			if !errors.Is(err, brokers.ErrNotFound) {
				t.Errorf("moment %d: %s of a killed run is still there: %v", n, dest.Name(), err)
			}
			if err := i.Close(); err != nil {
				t.Error(err)
			}
		}
	}
	if files, err := filepath.Glob(m.dir + "/state/runs/*"); err != nil || len(files) > 0 {
		t.Errorf("records are left: %v %v", files, err)
	}
}

// left returns the destinations that killed runs left on the broker.
func (m *mqlab) left() (found []brokers.Destination) {
	m.t.Helper()
	files, err := filepath.Glob(m.dir + "/state/runs/*.json")
	if err != nil {
		m.t.Fatal(err)
	}
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			m.t.Fatal(err)
		}
		var rec struct {
			Run, Group  string
			Destination brokers.Destination
		}
		if err := json.Unmarshal(b, &rec); err != nil {
			m.t.Fatal(err)
		}
		rec.Destination.Suffix, rec.Destination.Group = rec.Run, rec.Group
		found = append(found, rec.Destination)
	}
	return found
}
