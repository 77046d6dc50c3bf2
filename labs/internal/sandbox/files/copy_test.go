package files

import (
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
