package source

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/mqlab/mqlab/internal/textfile"
)

// Read returns a lab file in UTF-8. Devices and pipes are rejected without being opened, because they may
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
	data, err := fs.ReadFile(from, name)
	return textfile.Of(name, data).Data, err
}
