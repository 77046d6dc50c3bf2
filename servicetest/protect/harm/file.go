package harm

import (
	"context"
	"io"
	"os"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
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

// learnFile takes a change that is no request. A spool marks a file as done by moving it, so a rename has two names.
func (g *Guard) learnFile(ctx context.Context, c Change) {
	switch {
	case c.Verb == moment.Publish:
	case c.Provisional || c.Commits():
		g.learnSQLite(ctx, c.Database())
	case slices.Contains([]string{"remove", "truncate", "rename"}, c.Verb):
		g.learnContent(c.From, c.Log)
		g.learnContent(c.Target, c.Log)
	}
}

// learnContent prepares for the end of a file's content.
func (g *Guard) learnContent(path string, isLog bool) {
	if !g.isOld(path) || g.Ours(path) || disposableFile().MatchString(path) {
		return
	}
	if !isLog {
		g.Older.AddFile(path, beginningOf(path))
	}
	g.files[path] = false
}

// LearnFiles learns the rows of those files that are older SQLite databases.
func (g *Guard) LearnFiles(ctx context.Context, paths []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, path := range paths {
		g.learnSQLite(ctx, path)
	}
}

func (g *Guard) learnSQLite(ctx context.Context, path string) {
	if g.examined[path] {
		return
	}
	g.examined[path] = true
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || !g.isOld(path) || !store.IsSQLite(path) {
		return
	}
	if listed, err := g.Older.Open(ctx, scenario.Probe{Kind: scenario.ProbeSQLite, Target: path}); err == nil {
		g.Older.Read(ctx, listed, nil)
	}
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
