package main

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// memory keeps the results of one executable in the user's cache, so that a long run can go on after an interruption.
type memory struct{ dir string }

func memoryOf(mqlab string) (*memory, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return nil, fmt.Errorf("find a place for the results: %w", err)
	}
	content, err := os.ReadFile(mqlab)
	if err != nil {
		return nil, fmt.Errorf("identify the executable: %w", err)
	}
	sum := sha256.Sum256(content)
	return &memory{filepath.Join(cache, "mqlab", "corpus", "results", fmt.Sprintf("%x", sum[:8]))}, nil
}

// entry returns the folder for the result of a case. Its name changes with the script, the programs and the flags.
// The truth is no part of it, because a remembered result is judged anew.
func (m *memory) entry(r runner, c testCase) (string, error) {
	sum := sha256.New()
	_, _ = fmt.Fprintf(sum, "%q %q %q %s", c.Run, r.flags, os.Getenv("BROKER"), c.Limit) // a hash takes any write
	testdata := os.DirFS(r.testdata)
	for _, root := range []string{c.folder, "common", "lib.sh"} {
		err := fs.WalkDir(testdata, root, func(path string, file fs.DirEntry, err error) error {
			if err != nil || file.IsDir() || file.Name() == "cases.yaml" {
				return err
			}
			content, err := fs.ReadFile(testdata, path)
			_, _ = fmt.Fprintf(sum, "%q %q", path, content) // as above
			return err
		})
		if err != nil {
			return "", fmt.Errorf("read the programs of %s: %w", c.name, err)
		}
	}
	return filepath.Join(m.dir, fmt.Sprintf("%s.%x", c.name, sum.Sum(nil)[:8])), nil
}

// remember copies what readResult needs. The exit code comes last, because it marks the entry as complete.
func remember(entry, dir string) error {
	err := os.RemoveAll(entry)
	if err == nil {
		err = os.MkdirAll(entry, 0o755)
	}
	for _, name := range []string{reportFile, costFile, exitFile} {
		if content, missing := os.ReadFile(filepath.Join(dir, name)); err == nil && missing == nil {
			err = os.WriteFile(filepath.Join(entry, name), content, 0o644)
		}
	}
	if err != nil {
		return fmt.Errorf("remember the result: %w", err)
	}
	return nil
}
