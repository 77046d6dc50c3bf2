package scheduler

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/mqlab/mqlab/scenario"
)

func TestOnlyLightLabsRunSideBySide(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		program := scenario.Scenario{Steps: []scenario.Step{{Command: []string{"consumer"}}}}
		all := []*scenario.Lab{{Scenario: program}, {}, {Scenario: scenario.Scenario{Test: &scenario.Test{}}}, {}}
		var mu sync.Mutex
		var begun, counts []int
		var running sync.WaitGroup
		finish := make(chan struct{})
		running.Go(func() {
			lightFirst(t.Context(), all, func(l *scenario.Lab) bool { return !runsProgram(&l.Scenario) }, 4, func(i, started int) {
				mu.Lock()
				begun, counts = append(begun, i), append(counts, started)
				mu.Unlock()
				<-finish
			})
		})
		for _, want := range [][]int{{1, 3}, {0}, {2}} {
			synctest.Wait()
			mu.Lock()
			got := slices.Sorted(slices.Values(begun))
			begun = nil
			mu.Unlock()
			if !slices.Equal(got, want) {
				t.Errorf("the labs %v run together, want %v", got, want)
			}
			for range got {
				finish <- struct{}{}
			}
		}
		running.Wait()
		if slices.Sort(counts); !slices.Equal(counts, []int{1, 2, 3, 4}) {
			t.Errorf("the starts are counted as %v", counts)
		}
	})
}
