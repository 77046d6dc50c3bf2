package harm

import (
	"os"
	"slices"
)

// isOld reports whether a file has content from before the test.
func (g *Guard) isOld(path string) bool {
	if info, err := os.Lstat(path); err == nil && !info.IsDir() && info.ModTime().Before(g.began) {
		g.old[path] = true
	}
	return g.old[path]
}

func (g *Guard) checkFile(c Change) string {
	replaces := slices.Contains([]string{"remove", "truncate", "rename"}, c.Verb) // the target of a rename is the new name
	if !g.isOld(c.Target) || !replaces {
		return ""
	}
	if work := c.First && c.Verb != "remove" || g.ours(c.Target); c.Phase == Ahead && !work {
		return c.Verb + " " + c.Target
	}
	delete(g.old, c.Target)
	return ""
}
