package quickstart

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/confine"
)

func open(t *testing.T) *Caches {
	t.Helper()
	c, err := New()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() }) // the folder is temporary
	return c
}

// fill lets a first start write an archive into a sandbox.
func fill(t *testing.T, c *Caches, killed bool) (description string) {
	t.Helper()
	c.Fill()
	view := confine.View{Root: t.TempDir()}
	inside := filepath.Join(view.Root, c.dir, archiveName)
	err := cmp.Or(os.MkdirAll(filepath.Dir(inside), 0o700), os.WriteFile(inside, []byte("classes"), 0o600))
	if err == nil {
		description, err = c.Keep(t.Context(), view, killed)
	}
	if _, gone := os.Stat(inside); err != nil || gone == nil {
		t.Fatalf("the archive has stayed in the sandbox: %v", err)
	}
	return description
}

func TestTheUsersChoicesStay(t *testing.T) {
	c := open(t)
	fill(t, c, false)
	for name, test := range map[string]struct {
		command, variable string
		compiler, archive bool
	}{
		"no choice":   {"java -jar app.jar", "A=1", true, true},
		"a collector": {"java -XX:+UseZGC -jar app.jar", "A=1", true, true},
		"a compiler":  {"java -XX:-TieredCompilation -jar app.jar", "A=1", false, true},
		"an archive":  {"./start.sh", "JAVA_OPTS=-XX:SharedArchiveFile=app.jsa", true, false},
		"both":        {"java -Xint -Xshare:off App", "A=1", false, false},
	} {
		env := c.Variables(strings.Fields(test.command), []string{test.variable, "JAVA_TOOL_OPTIONS=-Dlast"})
		flags := env[1]
		if strings.Contains(flags, "TieredStop") != test.compiler || strings.Contains(flags, archiveName) != test.archive ||
			!strings.HasSuffix(flags, "-Dlast") || strings.Contains(flags, "GC") {
			t.Errorf("%s: %s", name, flags)
		}
	}
}

func TestOnlyTheFirstStartWritesTheCaches(t *testing.T) {
	c, env := open(t), []string{"PYTHONDONTWRITEBYTECODE=1"}
	c.Fill()
	first := c.Variables(nil, env)
	if own, allowed := c.Writes(filepath.Join(c.dir, nodeCache, "x")); !own || !allowed || slices.Contains(first, env[0]) {
		t.Errorf("the first start has %q, and may write: %t", first, allowed)
	}
	if description := fill(t, c, false); !strings.Contains(description, "class-data archive") {
		t.Errorf("the description is %q", description)
	}
	later := c.Variables(nil, env)
	if _, allowed := c.Writes(filepath.Join(c.dir, nodeCache, "x")); allowed || !slices.Contains(later, env[0]) {
		t.Errorf("a later start has %q, and may write: %t", later, allowed)
	}
	if _, allowed := c.Writes(c.dir); !allowed {
		t.Error("a later start cannot find out that a folder exists")
	}
	if own, _ := c.Writes("/srv/ledger.db"); own {
		t.Error("the program's own file passes for a cache")
	}
}

func TestNoStartGetsADoubtfulArchive(t *testing.T) {
	killed, failed := open(t), open(t)
	fill(t, killed, true)
	failed.Fill()
	const jvmFailure = "Error occurred during initialization of VM"
	if failed.GiveUpArchive("connection refused") || !failed.GiveUpArchive(jvmFailure) || failed.GiveUpArchive(jvmFailure) {
		t.Error("only the JVM's own failure must bring another start, and only once")
	}
	for _, c := range []*Caches{killed, failed, nil} {
		if env := fmt.Sprint(c.Variables(nil, nil)); strings.Contains(env, archiveName) {
			t.Errorf("the variables are %s", env)
		}
	}
}
