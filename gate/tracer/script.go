//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"strings"
	"syscall"
)

// execError explains why the kernel would not execute a file that exists. The kernel's own error
// misleads: it reports a missing interpreter as if the script were missing.
func execError(path string, errno syscall.Errno) error {
	err := &os.PathError{Op: "exec", Path: path, Err: errno}
	if why := scriptProblem(firstLine(path), errno); why != "" {
		return fmt.Errorf("%w; %s", err, why)
	}
	return err
}

// firstLine returns as much of a file's first line as the kernel reads, or "" if the file is unreadable.
func firstLine(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	start := make([]byte, 256)
	size, _ := f.Read(start)
	line, _, _ := strings.Cut(string(start[:size]), "\n")
	return line
}

func scriptProblem(line string, errno syscall.Errno) string {
	command, shebang := strings.CutPrefix(line, "#!")
	words := strings.Fields(command)
	missing := errno == syscall.ENOENT && shebang && len(words) > 0
	switch {
	case missing && strings.HasSuffix(line, "\r"):
		return "the script has Windows line endings, so save it with LF"
	case missing:
		return fmt.Sprintf("check the interpreter %q in the script's first line", words[0])
	case errno != syscall.ENOEXEC, shebang, strings.HasPrefix(line, "\x7fELF"):
		return ""
	case strings.HasPrefix(line, "\ufeff"):
		return "the script starts with a byte order mark, so save it without one"
	}
	return "a script needs a first line such as #!/bin/sh"
}
