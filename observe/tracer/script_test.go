//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

func TestAScriptThatCannotStartSaysWhy(t *testing.T) {
	for _, c := range []struct {
		script, want string
		errno        syscall.Errno
	}{
		{"#!/bin/sh\r\ntrue\r\n", "Windows line endings", syscall.ENOENT},
		{"#! /old/venv/bin/python -u\n", `"/old/venv/bin/python"`, syscall.ENOENT},
		{"\ufeff#!/bin/sh\n", "byte order mark", syscall.ENOEXEC},
		{"#!/bin/sh\u00a0-e\n", `"/bin/sh\u00a0-e"`, syscall.ENOENT},
		{"\xff\xfe#\x00!\x00", "UTF-8", syscall.ENOEXEC},
		{"\xcf\xfa\xed\xfe\x0c\x00\x00\x01", "not an executable for this system", syscall.ENOEXEC},
		{"true\n", "#!/bin/sh", syscall.ENOEXEC},
	} {
		path := filepath.Join(t.TempDir(), "worker")
		syscall.ForkLock.RLock() // a child of another test would keep the file open for writing
		err := os.WriteFile(path, []byte(c.script), 0o755)
		syscall.ForkLock.RUnlock()
		check(t, err)
		if _, err = Start(Options{Command: []string{path}}); !errors.Is(err, c.errno) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: the error is %v, want %s", c.script, err, c.want)
		}
	}
}
