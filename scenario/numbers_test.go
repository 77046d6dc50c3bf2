package scenario

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"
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

func TestNumbersKeepNineDigits(t *testing.T) {
	for year := 2020; year < 2100; year++ {
		if n := numberAt(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)); n < 1e8 || n >= 1e9 {
			t.Errorf("the number in %d is %d", year, n)
		}
	}
	for _, c := range []struct{ wanted, taken, want int64 }{
		{500_000_000, 500_000_007, 500_000_008},
		{899_999_999, 0, 899_999_999},
		{999_999_990, 999_999_995, 100_000_000},
		{999_999_991, 100_000_009, 100_000_010},
		{100_000_500, 999_999_000, 100_000_500},
	} {
		if got := firstFree(c.wanted, c.taken, 10); got != c.want {
			t.Errorf("%+v: the first number is %d", c, got)
		}
	}
}
