package confine

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// View is the file system as a sandbox sees it. The zero value is mqlab's own view.
type View struct {
	// Root leads from mqlab to the sandbox's root folder, and is empty if both have the same root. It is a link in
	// /proc that only the kernel can follow. Never pass a path below it to SQLite or to filepath.EvalSymlinks, which
	// would arrive at the user's own file.
	Root string
	// Dir is the working folder. Origin is the user's folder, if Dir is a copy of it.
	Dir, Origin string
	// Account is that of each new process, or nil for mqlab's own. Only root can have one.
	Account *Account
}

// Account is the user of a process, and its capabilities.
type Account struct {
	UID, GID uint32
	Groups   []uint32
	// Dropped has a bit for each capability that the process can never get, even as root.
	Dropped uint64
}

// Give makes the account the owner of a file. Without an account, the file stays mqlab's.
func (a *Account) Give(path string) error {
	if a == nil {
		return nil
	}
	return os.Chown(path, int(a.UID), int(a.GID))
}

// Path returns the path at which mqlab finds a file of the sandbox.
func (v View) Path(name string) string {
	if v == (View{}) {
		return name
	}
	return v.Root + v.Moved(v.Resolve(name))
}

// Link is Path, but does not follow a symbolic link at the end.
func (v View) Link(name string) string {
	if v == (View{}) {
		return name
	}
	return v.Root + v.Moved(v.ResolveFolder(name))
}

// Moved returns the private copy of an absolute path in Origin, and any other path as it is.
func (v View) Moved(path string) string {
	if v.Origin == "" || Within(path, v.Dir) || !Within(path, v.Origin) {
		return path
	}
	return filepath.Join(v.Dir, strings.TrimPrefix(path, v.Origin))
}

// Original is the reverse of Moved.
func (v View) Original(path string) string {
	if v.Origin == "" || !Within(path, v.Dir) {
		return path
	}
	return filepath.Join(v.Origin, strings.TrimPrefix(path, v.Dir))
}

// Resolve returns the absolute path in the sandbox without symbolic links. The end of the path need not exist. The
// links in /proc stay, because they differ from process to process.
func (v View) Resolve(name string) string {
	const mostLinks = 40 // as in the kernel
	at, rest := v.Dir, strings.Split(name, "/")
	if filepath.IsAbs(name) {
		at = "/"
	}
	for links := 0; len(rest) > 0; {
		next := filepath.Join(at, rest[0])
		if rest = rest[1:]; next == "/" || Within(next, "/proc") {
			at = next
			continue
		}
		target, err := os.Readlink(v.Root + next)
		if err != nil {
			at = next
			continue
		}
		if links++; links > mostLinks {
			return "/proc/self/too-many-links"
		}
		if rest = append(strings.Split(target, "/"), rest...); filepath.IsAbs(target) {
			at = "/"
		}
	}
	return at
}

// ResolveFolder is Resolve, but does not follow a symbolic link at the end.
func (v View) ResolveFolder(name string) string {
	dir, file := filepath.Split(strings.TrimRight(name, "/"))
	if file == "" {
		return v.Resolve(name)
	}
	return filepath.Join(v.Resolve(dir), file)
}

// Glob is filepath.Glob. A wrong pattern matches nothing.
func (v View) Glob(pattern string) (names []string) {
	if !strings.ContainsAny(pattern, `*?[\`) {
		if _, err := os.Lstat(v.Link(pattern)); err != nil {
			return nil
		}
		return []string{pattern}
	}
	for _, dir := range v.Glob(filepath.Dir(filepath.Clean(pattern))) {
		entries, _ := os.ReadDir(v.Path(dir)) // a file has no entries
		for _, e := range entries {
			if matches, _ := filepath.Match(filepath.Base(pattern), e.Name()); matches {
				names = append(names, filepath.Join(dir, e.Name()))
			}
		}
	}
	return names
}

// LookPath is exec.LookPath. A set-up may have built the program in the sandbox.
func (v View) LookPath(name string) (string, error) {
	candidates := []string{name}
	if !strings.Contains(name, "/") {
		candidates = nil
		for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
			candidates = append(candidates, filepath.Join(dir, name))
		}
	}
	for _, path := range candidates {
		if _, err := exec.LookPath(v.Path(path)); err == nil {
			return path, nil
		}
	}
	return exec.LookPath(name) // for its error
}

// Within reports whether a clean path is a folder or lies below it.
func Within(path, folder string) bool {
	return path == folder || strings.HasPrefix(path, strings.TrimSuffix(folder, "/")+"/")
}
