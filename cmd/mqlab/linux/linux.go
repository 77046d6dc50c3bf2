// Package linux finds the mqlab executable that can run in any Linux container.
package linux

import (
	"bytes"
	"compress/gzip"
	"debug/elf"
	_ "embed"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/mqlab/mqlab/sandbox/project"
)

// Env names the variable that overrides the search.
const Env = "MQLAB_LINUX_EXECUTABLE"

// carried is empty in a clone. For macOS, scripts/release.sh puts the Linux executable of the same
// architecture in its place.
//
//go:embed carried.gz
var carried string

// Files returns the content of project.Folder for an architecture, such as arm64: a static executable, or else the
// running one with its libraries. self is the path of the running mqlab.
func Files(self, architecture string) (map[string][]byte, error) {
	executable, err := find(self, carried, architecture)
	if err == nil {
		return map[string][]byte{path.Base(project.Program): executable}, nil
	}
	if isOwn := runtime.GOOS == "linux" && runtime.GOARCH == architecture && os.Getenv(Env) == ""; !isOwn {
		return nil, err
	}
	mappings, _ := os.ReadFile("/proc/self/maps") // without it, the loader in the container names the libraries
	files, unmoved := withLibraries(self, filesIn(mappings))
	if unmoved != nil {
		return nil, fmt.Errorf("%w (%w)", err, unmoved)
	}
	return files, nil
}

func find(self, packed, architecture string) ([]byte, error) {
	if machines()[architecture] == elf.EM_NONE {
		return nil, fmt.Errorf("the container engine runs on %s, and mqlab needs amd64 or arm64", architecture)
	}
	if path := os.Getenv(Env); path != "" {
		b, err := os.ReadFile(path)
		if err == nil && !fits(b, architecture) {
			err = fmt.Errorf("%s is not a static executable for linux/%s", path, architecture)
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", Env, err)
		}
		return b, nil
	}
	if b := unpack(packed); fits(b, architecture) {
		return b, nil
	}
	if resolved, err := filepath.EvalSymlinks(self); err == nil {
		self = resolved
	}
	beside := filepath.Join(filepath.Dir(self), "mqlab-linux-"+architecture)
	installed := filepath.Join(filepath.Dir(self), "linux_"+architecture, "mqlab") // by go install for another system
	for _, path := range []string{self, beside, installed} {
		if b, _ := os.ReadFile(path); fits(b, architecture) { // a missing file does not fit
			return b, nil
		}
	}
	return nil, fmt.Errorf("mqlab needs its static executable for linux/%s to run inside a container; "+
		"in mqlab's clone, run: GOOS=linux GOARCH=%[1]s CGO_ENABLED=0 go build -o %[2]q ./cmd/mqlab",
		architecture, beside)
}

// unpack returns nothing for an empty or damaged archive.
func unpack(packed string) []byte {
	r, err := gzip.NewReader(strings.NewReader(packed))
	if err != nil {
		return nil
	}
	b, err := io.ReadAll(r)
	if err != nil {
		return nil
	}
	return b
}

func machines() map[string]elf.Machine {
	return map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}
}

// fits reports whether an executable runs in any Linux image of an architecture.
func fits(executable []byte, architecture string) bool {
	f, err := elf.NewFile(bytes.NewReader(executable))
	return err == nil && f.Machine == machines()[architecture] && f.Section(".interp") == nil
}
