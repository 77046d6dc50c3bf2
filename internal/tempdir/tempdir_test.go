package tempdir

import (
	"os"
	"path/filepath"
	"testing"
)

func TestSweepRemovesOnlyAbandonedFolders(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	live, remove, err := New()
	if err != nil {
		t.Fatal(err)
	}
	abandoned := abandon(t, homeIn(os.TempDir()))
	Sweep()
	if !exists(live) || exists(abandoned) {
		t.Errorf("the live folder exists: %t; the abandoned folder exists: %t", exists(live), exists(abandoned))
	}
	err = remove()
	if left, _ := os.ReadDir(homeIn(os.TempDir())); err != nil || len(left) > 0 {
		t.Errorf("remove has left %v: %v", left, err)
	}
}

func TestTakenHomeIsNeitherUsedNorSwept(t *testing.T) {
	parent, elsewhere := t.TempDir(), t.TempDir()
	foreign := abandon(t, elsewhere)
	if err := os.Symlink(elsewhere, homeIn(parent)); err != nil {
		t.Fatal(err)
	}
	dir, remove, err := In(parent)
	if err != nil || filepath.Dir(dir) != parent || !exists(foreign) {
		t.Fatalf("the folder is %s, and the foreign folder exists: %t; %v", dir, exists(foreign), err)
	}
	if err := remove(); err != nil || exists(dir) {
		t.Errorf("remove has left the folder: %v", err)
	}
}

// abandon creates a folder as a killed owner leaves it.
func abandon(t *testing.T, home string) string {
	t.Helper()
	dir := filepath.Join(home, "abandoned")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(dir+lockSuffix, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
