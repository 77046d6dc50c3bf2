package files

import (
	"errors"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestRemovedFolderDoesNotFailTheMounts(t *testing.T) {
	err := allowWrites(filepath.Join(t.TempDir(), "removed"))
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.ENOSYS) {
		t.Skip("needs root and Linux 5.12")
	}
	if err != nil {
		t.Error(err)
	}
}
