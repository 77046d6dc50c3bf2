package main

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/mqlab/mqlab/cmd/mqlab/start"
)

// boundGarbage lowers the target of the garbage collector while much data is live. The high target of package start saves
// time with a small heap, but would multiply a large one by five. GOGC turns this off.
func boundGarbage() {
	if _, chosen := os.LookupEnv("GOGC"); !chosen {
		afterNextCollection(retarget)
	}
}

func afterNextCollection(f func()) {
	runtime.AddCleanup(new(*byte), func(struct{}) { f() }, struct{}{})
}

func retarget() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(percentFor(live[0].Value.Uint64()))
	afterNextCollection(retarget)
}

// percentFor allows a fixed amount of garbage, within the bounds in which collections stay cheap.
func percentFor(liveBytes uint64) int {
	const garbage, least = 96 << 20, 20
	return int(min(start.GCPercent, max(least, 100*garbage/max(1, liveBytes))))
}
