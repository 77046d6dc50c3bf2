package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario/source"
)

// An expected file is optional, so a lab whose file has a wrong name would pass without its assertions.

// checkExpected returns an error for each file among the expected files that no lab would read. more names
// the labs that are read from a file with another name.
func (c *Catalogue) checkExpected(more ...string) error {
	used, err := c.expectedNames(more)
	if err != nil {
		return err
	}
	var errs []error
	err = fs.WalkDir(c.expected, ".", func(file string, e fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return fmt.Errorf("list the expected files in %s: %w", c.expectedDir, err)
		case file != "." && strings.HasPrefix(e.Name(), ".") && e.IsDir():
			return fs.SkipDir
		case !isFolder(c.expected, file) && isStray(file, used, c.hasExpected):
			errs = append(errs, fmt.Errorf("%s belongs to no lab: an expected file must be BROKER/NAME.yaml or any/NAME.yaml, like its lab%s",
				filepath.Join(c.expectedDir, file), source.Nearest(file, used)))
		}
		return nil
	})
	beside, _ := fs.Glob(c.labs, "*/*.expected.*") // the pattern is valid
	for _, file := range beside {
		errs = append(errs, fmt.Errorf("%s belongs to no lab: move it to %s, under the name of its lab", filepath.Join(c.labsDir, file), c.expectedDir))
	}
	return errors.Join(append(errs, err)...)
}

func isFolder(in fs.FS, name string) bool {
	info, err := fs.Stat(in, name)
	return err == nil && info.IsDir()
}

func (c *Catalogue) hasExpected(file string) bool {
	_, err := fs.Lstat(c.expected, file)
	return err == nil
}

// expectedNames returns the paths at which the labs of c and its fallbacks look for their expected files.
func (c *Catalogue) expectedNames(ids []string) (files []string, _ error) {
	for ; c != nil; c = c.others {
		names, err := c.scenarioNames()
		if err != nil {
			return nil, err
		}
		ids = append(ids, names...)
	}
	for _, id := range ids {
		files = append(files, id+".yaml", path.Join(Any, path.Base(id))+".yaml")
	}
	slices.Sort(files)
	return slices.Compact(files), nil
}

// isStray reports whether a file may be meant as an expected file, although it is none of the used ones. A backup
// beside its original is not, and neither are documents and source code.
func isStray(file string, used []string, exists func(string) bool) bool {
	if slices.Contains(used, file) || strings.HasPrefix(path.Base(file), ".") {
		return false
	}
	if stem, _, found := strings.Cut(file, ".yaml"); found && stem+".yaml" != file {
		return !exists(stem + ".yaml")
	}
	isYAML := slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(path.Ext(file)))
	namedAfterLab := slices.Contains(used, strings.TrimSuffix(file, path.Ext(file))+".yaml")
	return isYAML || namedAfterLab && path.Ext(file) != ".md"
}

var namedExpected = lazy.Regexp(`(?i)(^|[._-])expected\.ya?ml`)

// checkBeside returns an error for each file in the folder of a single lab that is named like an expected file, and
// that no lab there would read.
func checkBeside(folder, lab string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("look for the expected file: %w", err)
	}
	var used, suspects []string
	for _, e := range entries {
		if name := e.Name(); name != lab && namedExpected().MatchString(name) {
			suspects = append(suspects, name)
		}
		used = append(used, strings.TrimSuffix(e.Name(), path.Ext(e.Name()))+".expected.yaml")
	}
	var errs []error
	for _, name := range suspects {
		if isStray(name, used, func(original string) bool { return slices.Contains(suspects, original) }) {
			errs = append(errs, fmt.Errorf("%s belongs to no lab: the expected file of NAME.yaml must be NAME.expected.yaml", filepath.Join(folder, name)))
		}
	}
	return errors.Join(errs...)
}
