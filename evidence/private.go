package evidence

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/mqlab/mqlab/internal/textfile"
)

const ignoreFile = ".gitignore"

// MakeFolder creates the folder of a lab's runs below root. Runs hold a program's output, so only the user may enter
// the folder, and git ignores it. A root that exists may hold the user's own files, and stays as it is.
func MakeFolder(root, lab string) (dir string, err error) {
	dir, ignored := filepath.Join(root, lab), root
	if _, err := os.Stat(root); err == nil && !ignoresAll(root) {
		ignored = dir
	}
	if err := os.MkdirAll(filepath.Dir(filepath.Clean(root)), 0o777); err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if err := os.Chmod(dir, 0o700); err != nil && !errors.Is(err, fs.ErrPermission) { // some shared volumes have no modes
		return "", err
	}
	if ignoresAll(ignored) {
		return dir, nil
	}
	return dir, os.WriteFile(filepath.Join(ignored, ignoreFile), []byte(ignoreAll), 0o600)
}

const ignoreAll = "# Written by mqlab.\n*\n"

func ignoresAll(dir string) bool {
	text, _ := textfile.ReadBytes(filepath.Join(dir, ignoreFile), len(ignoreAll)) // any other file is the user's
	return string(text) == ignoreAll
}
