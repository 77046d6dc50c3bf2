package source

import (
	"errors"
	"fmt"
	"io/fs"
)

// Read reads a lab file. Devices and pipes are rejected without being opened, because they may
// never end.
func Read(from fs.FS, name string) ([]byte, error) {
	st, err := fs.Stat(from, name)
	if errors.Is(err, fs.ErrNotExist) {
		if _, found := fs.Lstat(from, name); found == nil {
			return nil, fmt.Errorf("%s is a broken symlink", name)
		}
	}
	switch {
	case err != nil:
		return nil, err
	case !st.Mode().IsRegular():
		return nil, fmt.Errorf("%s is not a regular file (%s)", name, st.Mode())
	case st.Size() > maxFile:
		return nil, fmt.Errorf("%s has %d bytes; the limit is %d", name, st.Size(), maxFile)
	}
	return fs.ReadFile(from, name)
}
