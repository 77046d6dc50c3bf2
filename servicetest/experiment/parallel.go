package experiment

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/timing"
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

// carries returns how many experiments run side by side at first. One with a quick program spends half of its time
// waiting, while a slow start keeps a core busy.
func (m machine) carries(startup time.Duration) int {
	if startup < 2*timing.Reaction {
		return m.holds(2 * m.cores)
	}
	return m.holds(m.cores)
}

// holds returns how many of some worlds fit into the memory.
func (m machine) holds(worlds int) int {
	const memoryOfWorld, most = 1 << 30, 16
	if m.memory > 0 {
		worlds = min(worlds, int(m.memory/memoryOfWorld))
	}
	return max(1, min(worlds, most))
}

// processors is the time that all processors have spent, in the kernel's ticks.
type processors struct{ idle, all uint64 }

// processorsIn reads the text of /proc/stat. The result is zero unless mqlab may use all of those processors, because
// the others may be idle while it is throttled.
func processorsIn(stat string, cores int) (p processors) {
	total, _, _ := strings.Cut(stat, "\n")
	fields := strings.Fields(total)
	if len(fields) < 5 || strings.Count(stat, "\ncpu") != cores {
		return p
	}
	for i, field := range fields[1:] {
		ticks, _ := strconv.ParseUint(field, 10, 64) // 0 adds nothing
		if p.all += ticks; i == 3 {
			p.idle = ticks
		}
	}
	return p
}

// hadRoomSince reports whether the processors have been idle for a quarter of the time.
func (p processors) hadRoomSince(before processors) bool {
	return p.all > before.all && 4*(p.idle-before.idle) >= p.all-before.all
}

// whileIdle calls grow each time that the processors have had room for a whole period, until ctx ends.
func whileIdle(ctx context.Context, period time.Duration, grow func()) {
	read := func() processors {
		stat, _ := os.ReadFile("/proc/stat") // without it, there is never room
		return processorsIn(string(stat), runtime.GOMAXPROCS(0))
	}
	ticker := time.NewTicker(period)
	defer ticker.Stop()
	for before := read(); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		now := read()
		if now.hadRoomSince(before) {
			grow()
		}
		before = now
	}
}

// whyInTurns returns why two worlds could not be kept apart, or "".
func (t *Test) whyInTurns() string {
	switch {
	case t.SlowBrokers:
		return "each needs a real broker of its own; --broker simulated is much faster"
	case len(t.Scenario.Test.Reach) > 0:
		return "they share the servers of --reach"
	case t.Scenario.Test.Reaches():
		return "they share the containers of " + strings.Join(t.Scenario.Test.Neighbours, ", ")
	case t.Sandbox.HasFixedPorts():
		return "a command of --server listens on an address other than " + scenario.PortPlaceholder
	}
	return ""
}
