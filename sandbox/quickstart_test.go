package sandbox

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/confine"
)

func openCaches(t *testing.T) *Caches {
	t.Helper()
	c, err := NewCaches()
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
	c := openCaches(t)
	fill(t, c, false)
	for name, test := range map[string]struct {
		command, variable string
		compiler, archive bool
	}{
		"no choice":   {"java -jar app.jar", "A=1", true, true},
		"a collector": {"java -XX:+UseZGC -jar app.jar", "A=1", true, true},
		"a compiler":  {"java -XX:-TieredCompilation -jar app.jar", "A=1", false, true},
		"an archive":  {"./start.sh", "JAVA_OPTS=-XX:SharedArchiveFile=app.jsa", true, false},
		"an agent":    {"java -javaagent:otel.jar -jar app.jar", "A=1", true, false},
		"both":        {"java -Xint -Xshare:off App", "A=1", false, false},
	} {
		env := c.Variables(strings.Fields(test.command), []string{test.variable, "JAVA_TOOL_OPTIONS=-Dlast"})
		flags := strings.Join(env[2:], " ") + env[1]
		if strings.Contains(flags, "TieredStop") != test.compiler || strings.Contains(flags, archiveName) != test.archive ||
			!strings.HasSuffix(flags, "-Dlast") || strings.Contains(flags, "GC") {
			t.Errorf("%s: %s", name, flags)
		}
	}
}

func TestOnlyTheFirstStartWritesTheCaches(t *testing.T) {
	c, env := openCaches(t), []string{"PYTHONDONTWRITEBYTECODE=1"}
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
	killed, failed := openCaches(t), openCaches(t)
	fill(t, killed, true)
	failed.Fill()
	if failed.GiveUp("connection refused") || !failed.GiveUp("Error occurred during CDS dumping") {
		t.Error("only the failure of a JVM must bring another start")
	}
	for _, c := range []*Caches{killed, failed, nil} {
		if env := fmt.Sprint(c.Variables(nil, nil)); strings.Contains(env, archiveName) {
			t.Errorf("the variables are %s", env)
		}
	}
}

func TestAFailedJVMGetsNoFlagsInTheEnd(t *testing.T) {
	const refusal = "Error: Could not create the Java Virtual Machine."
	for _, outputs := range [][]string{{refusal, refusal}, {"Picked up JAVA_TOOL_OPTIONS: -Da\nunknown error"}} {
		c := openCaches(t)
		c.Fill()
		for _, output := range outputs {
			if env := fmt.Sprint(c.Variables(nil, nil)); !strings.Contains(env, "TieredStop") || !c.GiveUp(output) {
				t.Errorf("%q with %s brings no further start", output, env)
			}
		}
		if env := fmt.Sprint(c.Variables(nil, nil)); strings.Contains(env, "-XX") || c.GiveUp(refusal) {
			t.Errorf("after %q, the variables are %s, or a further start follows", outputs, env)
		}
	}
}

// Java 8 reads only this variable, and refuses any flag in it that it does not know.
func TestJavaToolOptionsSuitJava8(t *testing.T) {
	c := openCaches(t)
	c.Fill()
	env := c.Variables(nil, nil)
	if flags := env[position(env, "JAVA_TOOL_OPTIONS")]; strings.Contains(flags, "Archive") || strings.Contains(flags, "-Xlog") {
		t.Errorf("Java 8 would refuse %s", flags)
	}
}
