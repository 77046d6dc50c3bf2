package harm

import (
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/labs/internal/protect/older"
)

// isOld reports whether a file has content from before the test. A seed may have changed it since, so its birth counts.
func (g *Guard) isOld(path string) bool {
	old, known := g.files[path]
	if !known {
		info, err := os.Lstat(path)
		old = err == nil && !info.IsDir() && (info.ModTime().Before(g.Began) || birth(path).Before(g.Began))
		g.files[path] = old
	}
	return old
}

// disposableFile matches the kernel's files and the caches of runtimes.
var disposableFile = lazy.Regexp(`^/(dev|proc|sys)/|(^|/)(__pycache__|hsperfdata_[^/]*)/`)

// checkRename checks both names. A spool marks a file as done by moving it, and a backup makes room for a new version.
func (g *Guard) checkRename(c Change) (early string, err error) {
	source := c
	source.Target = c.From
	if early, err = g.checkFile(source); early != "" || err != nil {
		return early, err
	}
	return g.checkFile(c)
}

func (g *Guard) checkFile(c Change) (early string, _ error) {
	if !g.isOld(c.Target) || g.Ours(c.Target) || disposableFile().MatchString(c.Target) {
		return "", nil
	}
	name := c.Verb + " " + c.Target
	if c.Verb == "write" && !c.Log {
		if c.Phase == Ahead && !c.InHand && c.Numbers == nil && !g.habits.shapes[address{name: name}] {
			return name, nil
		}
		g.habits.shapes[address{name: name}] = true
		return "", g.keepCopy(c)
	}
	if !slices.Contains([]string{"remove", "truncate", "rename"}, c.Verb) {
		return "", nil
	}
	usualWork := c.First && c.Verb != "remove"
	if c.Phase == Ahead && !usualWork && !g.Disposable {
		return name, nil
	}
	return "", g.replaceFile(c)
}

// replaceFile prepares for the end of an older file's content.
func (g *Guard) replaceFile(c Change) error {
	if !c.Log {
		file := g.Older.AddFile(c.Target, beginningOf(c.Target))
		g.exports.matchAgain()
		if err := g.exports.check(edit{name: c.Verb + " " + c.Target}, []*older.Table{file}, c.InHand); err != nil && !g.Disposable {
			return err
		}
		if err := g.keepCopy(c); err != nil {
			return err
		}
	}
	g.files[c.Target] = false
	return nil
}

func (g *Guard) keepCopy(c Change) error {
	if g.Disposable {
		return nil
	}
	replaces := c.Verb != "write" // most writes only append
	path, err := g.copies.keep(c.Target, replaces)
	if err != nil {
		return fmt.Errorf("keep a copy of %s before the program changes it: %w; if the file exists only for tests, add --disposable", c.Target, err)
	}
	const mostWarnings = 3 // the copies share a folder
	if replaces && path != "" && len(g.copies.announced) < mostWarnings && g.Warn != nil {
		g.copies.announced = append(g.copies.announced, path)
		g.Warn(fmt.Sprintf("the program is about to change %s, which is older than the test. mqlab keeps a copy in %s", c.Target, path))
	}
	return nil
}

// beginningOf returns "" for anything but a readable file.
func beginningOf(path string) string {
	const size = 1 << 20
	if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close() //nolint:errcheck // read-only
	content, _ := io.ReadAll(io.LimitReader(f, size))
	return string(content)
}
