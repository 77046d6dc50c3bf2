package files

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestAdaptKnowsTheFolderByItsSymbolicLink(t *testing.T) {
	f, link := &Files{working: t.TempDir(), dir: "/private"}, filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(f.working, link); err != nil {
		t.Fatal(err)
	}
	t.Chdir(link)
	want := f.View().Dir + "/shop.db"
	if got, _ := f.Adapt([]string{link + "/shop.db", f.working + "/shop.db"}, nil); !slices.Equal(got, []string{want, want}) {
		t.Errorf("got %q, want %s twice", got, want)
	}
}

func TestACopyLeavesOutWhatIsTooLarge(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(EnvMode, "copy")
	for path, size := range map[string]int64{".cache/go-build": 1100 << 20, "dumps/all": 2 << 30, "data/shop.db": 1} { // sparse
		if err := errors.Join(os.Mkdir(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
			t.Fatal(err)
		}
	}
	f, err := Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // the folder is temporary
	for path, writable := range map[string]bool{".cache/go-build": false, "dumps/all": false, "data/shop.db": true} {
		if _, err := os.Stat(f.View().Path(path)); err != nil || f.MayWrite(f.View().Resolve(path)) != writable {
			t.Errorf("%s must be readable, and writable: %t; got %v", path, writable, err)
		}
	}
}
