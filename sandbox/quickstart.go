package sandbox

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/folder"
)

// This file shortens the hundreds of starts of a test. The first start fills the caches of the
// JVM, Python and Node, and all later starts read them.

// The entries of the folder.
const (
	archiveName = "classes.jsa"
	nodeCache   = "node"
	pythonCache = "python"
	nodeHook    = "flush.cjs"
)

// flush saves Node's cache while the program runs. Node saves it only at an orderly exit, which a signal prevents.
const flush = "const { flushCompileCache } = require('module');\nif (flushCompileCache) setInterval(flushCompileCache, 200).unref();\n"

// Caches belongs to a test, and serves all its sandboxes. A nil value leaves every start as it is.
type Caches struct {
	// Bytecode gives Python a folder for all its bytecode. The usual images have none, and their users cannot write any.
	Bytecode bool

	dir    string
	remove func() error

	mu        sync.Mutex
	filling   bool
	noArchive bool
	noFlags   bool // implies noArchive
	ranJVM    bool
	flagged   bool // the first start has had the JVM's quick-start flags
	compiled  bool // Python has written bytecode that PYTHONDONTWRITEBYTECODE would have prevented
	unblocked bool // that variable was removed
	archived  bool
	cached    bool // by Node
}

// NewCaches returns empty caches. Call it before the sandbox is opened, which must see their folder, and call Close in the end.
func NewCaches() (*Caches, error) {
	dir, remove, err := tempdir.New()
	if err == nil {
		dir = confine.View{Dir: dir}.Resolve(dir)
		err = os.WriteFile(filepath.Join(dir, nodeHook), []byte(flush), 0o644)
	}
	if err != nil {
		return nil, fmt.Errorf("create a folder for the program's caches: %w", err)
	}
	return &Caches{dir: dir, remove: remove}, nil
}

// Close removes the caches.
func (c *Caches) Close() error {
	if c == nil {
		return nil
	}
	return c.remove()
}

func (c *Caches) with(f func()) {
	if c != nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		f()
	}
}

// Fill lets the commands that start from now on fill the caches, until Keep is called.
func (c *Caches) Fill() { c.with(func() { c.filling = true }) }

var (
	// refusedByJVM matches the last words of a JVM that has not got as far as the program.
	refusedByJVM = lazy.Regexp(`Error occurred during (initialization of VM|CDS dumping)|Could not create the Java Virtual Machine`)
	namesJVM     = lazy.Regexp(`Picked up (JAVA_TOOL|JDK_JAVA)_OPTIONS`)
)

// GiveUp reports whether a first start that has failed with some output may work with fewer flags, and does without them
// from then on. A JVM cannot write an archive if a script has given it an archive or an agent, or if it lacks the base
// archive. After any other failure it gets no flags at all. So does a silent script, which may hide a JVM.
func (c *Caches) GiveUp(output string) (again bool) {
	c.with(func() {
		refused := refusedByJVM().MatchString(output)
		mayBeJVM := refused || c.ranJVM || namesJVM().MatchString(output) || strings.TrimSpace(output) == ""
		if again = c.filling && !c.noFlags && mayBeJVM; again {
			c.noFlags, c.noArchive, c.flagged = c.noArchive || !refused, true, false
		}
	})
	return again
}

// Writes takes a path that a program is about to write. It reports whether the path belongs to the caches, and if so,
// whether the write is allowed. A later start must leave them alone, because its writes would pass for work.
func (c *Caches) Writes(path string) (own, allowed bool) {
	c.with(func() {
		c.ranJVM = c.ranJVM || strings.Contains(path, "/hsperfdata_")
		c.compiled = c.compiled || c.unblocked && strings.Contains(path, "/__pycache__/")
		own, allowed = confine.Within(path, c.dir), c.filling
	})
	if own && !allowed { // Node does without its cache unless mkdir says that the folder exists
		info, err := os.Stat(path)
		allowed = err == nil && info.IsDir()
	}
	return own, allowed
}

// Keep moves the caches out of a sandbox, where each restore would copy them again. Python's bytecode stays beside its
// source, and so becomes a part of the snapshot. The result describes what later starts get, and may be empty.
// A program that was killed may have left half an archive.
func (c *Caches) Keep(ctx context.Context, from confine.View, killed bool) (description string, err error) {
	c.with(func() {
		c.filling = false
		c.archived, err = c.moveOut(ctx, from, archiveName)
		c.archived = c.archived && !killed
		if err == nil {
			c.cached, err = c.moveOut(ctx, from, nodeCache)
		}
		if err == nil && c.Bytecode {
			c.compiled, err = c.moveOut(ctx, from, pythonCache)
		}
		description = c.describe()
	})
	return description, err
}

func (c *Caches) moveOut(ctx context.Context, from confine.View, name string) (found bool, _ error) {
	outside := filepath.Join(c.dir, name)
	inside := from.Root + outside
	if _, err := os.Stat(inside); err != nil || inside == outside {
		return err == nil, nil
	}
	// The sandbox must not see the copy before its own file is gone, or the removal would hide the copy too.
	moved := outside + ".moved"
	_, err := folder.Mirror(ctx, inside, moved, nil, nil)
	if err == nil {
		err = os.RemoveAll(inside)
	}
	if err == nil {
		err = os.Rename(moved, outside)
	}
	if err != nil {
		return false, fmt.Errorf("keep the program's caches: %w", err)
	}
	return true, nil
}

func (c *Caches) describe() string {
	var parts []string
	switch {
	case c.archived && c.flagged:
		parts = append(parts, "the JVM gets quick-start flags and a class-data archive")
	case c.archived:
		parts = append(parts, "the JVM gets a class-data archive")
	case c.ranJVM && c.flagged:
		parts = append(parts, "the JVM gets quick-start flags")
	}
	if c.compiled {
		parts = append(parts, "Python keeps its bytecode")
	}
	if c.cached {
		parts = append(parts, "Node keeps its compiled code")
	}
	return strings.Join(parts, ", and ")
}
