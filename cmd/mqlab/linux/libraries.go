package linux

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/sandbox/project"
)

// withLibraries lets a dynamically linked mqlab run in any image. `go install` makes one wherever there is a C compiler.
// The executable gets paths in project.Folder instead of its loader's path and its libraries' names. Those paths must
// fit into the old places, so each file is named by a digit. mapped has the files that the loader has found here.
func withLibraries(self string, mapped []string) (map[string][]byte, error) {
	executable, err := os.ReadFile(self)
	if err != nil {
		return nil, err
	}
	f, err := elf.NewFile(bytes.NewReader(executable))
	if err != nil {
		return nil, err
	}
	needed, err := f.ImportedLibraries()
	loader, names := f.Section(".interp"), f.Section(".dynstr")
	if loader == nil || names == nil || err != nil {
		return nil, errors.Join(errors.New("it names no loader"), err)
	}
	files := map[string][]byte{path.Base(project.Program): executable}
	move := func(in *elf.Section, name, file string) (err error) {
		short := strconv.Itoa(len(files))
		moved := project.Folder + "/" + short
		if len(moved) > len(name) {
			return fmt.Errorf("the name of %s is too short to be replaced", name)
		}
		text := executable[in.Offset:][:in.Size]
		padded := moved + strings.Repeat("\x00", len(name)+1-len(moved))
		copy(text, bytes.ReplaceAll(text, []byte(name+"\x00"), []byte(padded)))
		files[short], err = os.ReadFile(file)
		return err
	}
	loaderPath, _, _ := strings.Cut(string(executable[loader.Offset:][:loader.Size]), "\x00")
	err = move(loader, loaderPath, loaderPath)
	for _, name := range needed {
		i := slices.IndexFunc(mapped, func(file string) bool { return hasName(file, name) })
		if isPartOfLoader := i < 0 || name == path.Base(loaderPath) || path.Base(mapped[i]) == path.Base(loaderPath); !isPartOfLoader {
			err = errors.Join(err, move(names, name, mapped[i]))
		}
	}
	return files, err
}

// hasName reports whether a file is the library of a name, such as libc.so.6.
func hasName(file, name string) bool {
	f, err := elf.Open(file)
	if err != nil {
		return false
	}
	defer f.Close()                        //nolint:errcheck // only read
	names, _ := f.DynString(elf.DT_SONAME) // an executable has none
	return slices.Contains(names, name)
}

// filesIn returns the files in a process's list of mappings.
func filesIn(mappings []byte) (files []string) {
	for line := range strings.Lines(string(mappings)) {
		if _, file, found := strings.Cut(strings.TrimSpace(line), " /"); found {
			files = append(files, "/"+file)
		}
	}
	return slices.Compact(files)
}
