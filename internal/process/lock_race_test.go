package process

import (
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
)

func TestNewLockBesideCleanUp(t *testing.T) {
	dir := t.TempDir()
	var owners sync.WaitGroup
	for owner := range 8 {
		owners.Go(func() {
			for i := range 500 {
				cleaned := Orphans(dir, func(string) (bool, error) { return true, nil })
				l, err := NewLock(filepath.Join(dir, fmt.Sprint(owner, "-", i)), nil)
				if err := errors.Join(cleaned, err, l.Remove()); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	owners.Wait()
}
