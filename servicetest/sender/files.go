package sender

import (
	"bytes"
	"os"

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/confine"
)

// files holds the versions of the files that a command has read.
type files map[string]version

// version is zero for a file that is out of reach, and for a pipe.
type version struct{ size, modified int64 }

// within is View.Path for a path that has no links, as those of the tracer.
func within(view confine.View, path string) string { return view.Root + view.Moved(path) }

func versionOf(view confine.View, path string) version {
	info, err := os.Stat(within(view, path))
	if err != nil || !info.Mode().IsRegular() {
		return version{}
	}
	return version{info.Size(), info.ModTime().UnixNano()}
}

func (f files) add(view confine.View, path string) {
	if _, known := f[path]; !known {
		f[path] = versionOf(view, path)
	}
}

func (f files) unchanged(view confine.View) bool {
	for path, read := range f {
		if read == (version{}) || versionOf(view, path) != read {
			return false
		}
	}
	return true
}

// containing returns those of some texts that stand in a file, or that might.
func (f files) containing(view confine.View, texts []string) (found []string) {
	if len(texts) == 0 {
		return nil
	}
	for path, read := range f {
		if read == (version{}) { // a pipe would block
			return texts
		}
		content, err := textfile.ReadBytes(within(view, path), textfile.Large)
		for _, text := range texts {
			if err != nil || bytes.Contains(content, []byte(text)) {
				found = append(found, text)
			}
		}
	}
	return found
}
