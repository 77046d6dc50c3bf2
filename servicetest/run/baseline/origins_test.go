package baseline

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestAContainersFileIsFoundAmongThoseOfOtherServices(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"api/main.py": "serve()", "worker/main.py": "consume()"} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(text), 0o666)); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		origin string
		code   []string
	}{
		"by its build context":          {origin: dir + "/worker"},
		"by its line, in a big context": {origin: dir, code: []string{"consume()"}},
	} {
		sites := []history.Site{{Frames: []moment.Frame{{File: "/app/main.py", Line: 1, First: 1, Code: c.code}}}}
		tree := Tree{Dir: dir, Foreign: true, Origins: []string{c.origin}, Hide: func(text string) string { return text }}
		if tree.Quote(t.Context(), sites); sites[0].Frames[0].File != "worker/main.py" {
			t.Errorf("%s: got %s", name, sites[0].Frames[0].File)
		}
	}
}
