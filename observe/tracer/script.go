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
	switch errno {
	case syscall.ENOENT:
		return fmt.Errorf("%w; %s", err, whyMissing(firstLine(path)))
	case syscall.ENOEXEC:
		return fmt.Errorf("%w; %s", err, whyMalformed(firstLine(path)))
	default:
		return err
	}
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

func whyMissing(line string) string {
	command, script := strings.CutPrefix(line, "#!")
	interpreter, _, _ := strings.Cut(strings.TrimLeft(strings.ReplaceAll(command, "\t", " "), " "), " ")
	switch {
	case !script:
		return "the file exists, but its dynamic loader does not; was it built for another distribution?"
	case strings.HasSuffix(interpreter, "\r"):
		return "the script has Windows line endings, so save it with LF"
	}
	return fmt.Sprintf("check the interpreter %q in the script's first line", interpreter)
}

func whyMalformed(line string) string {
	switch {
	case strings.HasPrefix(line, "\ufeff"), strings.HasPrefix(line, "\xff\xfe"), strings.HasPrefix(line, "\xfe\xff"):
		return "save the script as UTF-8 without a byte order mark"
	case strings.ContainsAny(line, "\x00\x03"): // a JAR may have a line break before its first zero
		return "the file is not an executable for this system and processor"
	}
	return "a script needs a first line such as #!/bin/sh"
}
