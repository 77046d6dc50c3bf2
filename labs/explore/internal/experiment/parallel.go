package experiment

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/internal/isolated"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// machine is what a machine offers the experiments.
type machine struct {
	cores  int
	memory int64 // available, in bytes; 0 if it is unknown
}

func thisMachine() machine {
	m := machine{cores: runtime.GOMAXPROCS(0)}
	info, _ := os.ReadFile("/proc/meminfo") // without it, only the cores count
	if _, rest, found := strings.Cut(string(info), "MemAvailable:"); found {
		_, _ = fmt.Sscan(rest, &m.memory) // as above
		m.memory <<= 10
	}
	limit, _ := os.ReadFile("/sys/fs/cgroup/memory.max") // a container's; "max" if there is none
	if most, err := strconv.ParseInt(strings.TrimSpace(string(limit)), 10, 64); err == nil {
		m.memory = min(m.memory, most)
	}
	return m
}

// carries returns how many experiments run side by side. One with a quick program spends half of its time waiting,
// while a slow start keeps a core busy.
func (m machine) carries(startup time.Duration) int {
	const memoryOfWorld, most = 1 << 30, 16
	worlds := m.cores
	if startup < 2*timing.Reaction {
		worlds *= 2
	}
	if m.memory > 0 {
		worlds = min(worlds, int(m.memory/memoryOfWorld))
	}
	return max(1, min(worlds, most))
}

// whyInTurns returns why two worlds could not be kept apart, or "".
func whyInTurns(e *isolated.Engine, fixedPorts bool) string {
	listens := ledger.Read(e.Ledger, func(r *ledger.Records) bool { return slices.ContainsFunc(r.Instances, (*ledger.Instance).Listens) })
	switch broker := e.Setup.Broker; {
	case broker.Product != brokers.NoProduct && !broker.Simulated():
		return "each needs a real broker of its own; --broker simulated is much faster"
	case len(e.Scenario.Test.Reach) > 0:
		return "they share the servers of --reach"
	case fixedPorts:
		return "a command of --server listens on an address other than " + labs.PortPlaceholder
	case listens && mayCallProgram(e.Scenario):
		return "a probe, a seed or --send may need the program on its usual port"
	}
	return ""
}

func mayCallProgram(sc *labs.Scenario) bool {
	if slices.ContainsFunc(sc.Parts(), func(part *labs.Scenario) bool { return part.Send != "" }) {
		return true
	}
	return slices.ContainsFunc(slices.Concat(sc.Test.Probes(), sc.Test.Invariants, []string{sc.Seed}), func(text string) bool {
		p, err := labs.ParseProbe(text)
		return err == nil && (p.Kind == labs.ProbeCommand || p.Kind == labs.ProbeHTTP)
	})
}
