package main

import "testing"

func TestALargeHeapGetsLittleGarbage(t *testing.T) {
	t.Parallel()
	for megabytes, want := range map[uint64]int{0: 400, 20: 400, 96: 100, 4000: 20} {
		if got := percentFor(megabytes << 20); got != want {
			t.Errorf("%d MB get the target %d, want %d", megabytes, got, want)
		}
	}
}
