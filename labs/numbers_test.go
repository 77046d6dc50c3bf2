package labs

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"
)

func TestConcurrentReservationsDoNotOverlap(t *testing.T) {
	state := filepath.Join(t.TempDir(), "state")
	firsts := make([]int64, 20)
	var reserving sync.WaitGroup
	for i := range firsts {
		reserving.Go(func() {
			var err error
			if firsts[i], err = Reserve(state, 100, 10); err != nil {
				t.Error(err)
			}
		})
	}
	reserving.Wait()
	slices.Sort(firsts)
	for i, first := range firsts {
		if first != int64(100+10*i) {
			t.Fatalf("the ranges start at %v, want every tenth number from 100", firsts)
		}
	}
}
