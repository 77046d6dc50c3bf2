//go:build linux

package sandbox

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// world is a sandbox whose methods fail a test.
type world struct {
	*Sandbox
	t testing.TB
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func configOf(test scenario.Test) Config {
	return Config{Test: &test, Patience: 2 * time.Minute, Note: func(string) {}}
}

func openWorld(t testing.TB, c Config) world {
	t.Helper()
	short.Skip(t)
	s, err := Open(t.Context(), c)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	must(t, s.SetUp(t.Context()))
	return world{s, t}
}

func (w world) try(text string) (string, error) {
	ctx, leave := w.Context(w.t.Context())
	defer leave()
	return read(ctx, text)
}

func read(ctx context.Context, text string) (string, error) {
	p, err := scenario.ParseProbe(text)
	if err != nil {
		return "", err
	}
	rows, err := probe.Read(ctx, p)
	for i := range rows {
		if p.Kind == scenario.ProbeRedis || p.Kind == scenario.ProbeMongo { // a row may begin with its key
			rows[i] = strings.TrimSuffix(rows[i][strings.LastIndexByte(rows[i], ' ')+1:], "]")
		}
	}
	slices.Sort(rows)
	return strings.TrimSpace(strings.Join(rows, " ")), err
}

// expect reads a probe, whose rows it sorts.
func (w world) expect(text, want string) {
	w.t.Helper()
	if got, err := w.try(text); err != nil || got != want {
		w.t.Fatalf("%s: got %q and %v, want %q; %v", text, got, err, want, w.Check(w.t.Context()))
	}
}

func (w world) write(seed string) {
	w.t.Helper()
	ctx, leave := w.Context(w.t.Context())
	defer leave()
	must(w.t, errors.Join(probe.Write(ctx, seed), w.Check(ctx)))
}

func (w world) save() *Snapshot {
	w.t.Helper()
	saved, err := w.Save(w.t.Context())
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, saved.Close()) })
	return saved
}

func (w world) another(from *Snapshot) world {
	w.t.Helper()
	s, err := from.Open(w.t.Context(), w.Config)
	must(w.t, err)
	w.t.Cleanup(func() { must(w.t, s.Close()) })
	return world{s, w.t}
}

// expectChanges takes a text such as "stock -1 +2" for each table, with the numbers of its rows before and after.
func (w world) expectChanges(want ...string) store.Difference {
	w.t.Helper()
	d, err := w.Changes(w.t.Context())
	must(w.t, err)
	var got []string
	for _, c := range d.Changes {
		got = append(got, fmt.Sprintf("%s -%d +%d", c.After.Name, len(c.Before.Rows), len(c.After.Rows)))
	}
	if diff := gocmp.Diff(want, got); diff != "" || d.Unread != nil {
		w.t.Fatalf("changes (-want +got):\n%s\nunread: %v", diff, d.Unread)
	}
	return d
}

func (w world) expectNote(part string) {
	w.t.Helper()
	w.notes.mu.Lock()
	defer w.notes.mu.Unlock()
	if all := strings.Join(w.notes.said, "\n"); strings.Count(all, part) != 1 {
		w.t.Errorf("want %q once in:\n%s", part, all)
	}
}

func shell(t testing.TB, command string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", command).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, out)
	}
	return string(out)
}

func TestFiles(t *testing.T) {
	for _, mode := range []string{"overlay", "copy"} {
		t.Run(mode, func(t *testing.T) {
			t.Chdir(t.TempDir())
			t.Setenv(files.EnvMode, mode)
			outside := t.TempDir()
			shell(t, "mkdir old again; echo a >kept; echo b >old/b; echo c >again/c; echo x >"+outside+"/x; ln -s "+outside+" link")
			must(t, probe.Write(t.Context(), "shop.db: CREATE TABLE paid (id); INSERT INTO paid VALUES ('old')"))
			listing := "find . " + outside + " -printf '%p %m %T@\n' -type f -exec cksum {} +"
			before := shell(t, listing)

			w := openWorld(t, configOf(scenario.Test{Setup: "echo set-up >>kept; rm -r again; mkdir again"}))
			if why := w.files.NoOverlay; why != nil && mode == "overlay" {
				if exec.CommandContext(t.Context(), "unshare", "-Urm", "sh", "-c", "cd $0; mkdir l u w; mount -t overlay -o lowerdir=l,upperdir=u,workdir=w x l", t.TempDir()).Run() == nil {
					t.Fatalf("the kernel has overlays, but: %v", why)
				}
				t.Skip(why)
			}
			saved := w.save()
			w.expectChanges()
			w.write("exec: echo more >>kept; rm -r old; chmod 600 kept; echo n >new; echo fine >/dev/stdout")
			w.write("shop.db: UPDATE paid SET id = 'new'")
			w.expect("shop.db: SELECT id FROM paid", "new")
			w.expect("file: k*", "a more set-up")
			d := w.expectChanges("kept -1 +2", "new -0 +2", "old -1 +0", "old/b -2 +0", "paid -1 +1")
			if c := d.Changes[4]; c.Before.Rows[0].Values["id"] != "old" || c.After.Rows[0].Values["id"] != "new" {
				t.Errorf("got the rows %+v", c)
			}
			for _, write := range []string{"echo y >>link/x", "touch -c link/x", "chmod 600 link/x", "mv link/x link/y"} {
				if _, err := w.try("exec: " + write); (err == nil) != (mode == "overlay") {
					t.Errorf("%s: got %v", write, err)
				}
			}
			if mode == "copy" {
				w.expectNote(outside + "/x; it is read-only")
			} else {
				w.expect("file: link/y", "x y")
			}

			other := w.another(saved)
			other.write("exec: echo other >kept")
			must(t, w.Restore(t.Context(), saved))
			w.expectChanges()
			w.expect("exec: cat kept old/b link/x; ls again", "a b set-up x")
			other.expectChanges("kept -2 +1")
			if after := shell(t, listing); after != before {
				t.Errorf("the user's files have changed from\n%s\nto\n%s", before, after)
			}
		})
	}
}

func TestOtherProcessesGetNoSignal(t *testing.T) {
	user := exec.CommandContext(t.Context(), "sleep", "600")
	must(t, user.Start())
	t.Cleanup(func() { _ = user.Wait() })
	w := openWorld(t, configOf(scenario.Test{}))
	w.expect(fmt.Sprintf("exec: kill %d || echo refused; sleep 600 & kill $! && echo own", user.Process.Pid), "own refused")
}

func TestFailingSetupShowsItsOutput(t *testing.T) {
	w := openWorld(t, configOf(scenario.Test{}))
	w.Test.Setup = "echo no table orders; echo '}'; exit 1"
	if err := w.SetUp(t.Context()); err == nil || !strings.Contains(err.Error(), "no table orders\n}") {
		t.Errorf("got %v", err)
	}
}

// TestWithoutRoot repeats some tests as another user, for whom the sandbox needs user namespaces.
func TestWithoutRoot(t *testing.T) {
	if short.Skip(t); os.Geteuid() != 0 {
		t.Skip("all tests run without root")
	}
	const nobody = 65534
	dir, remove, err := tempdir.New()
	must(t, err)
	t.Cleanup(func() { must(t, remove()) })
	self, err := os.Executable()
	must(t, errors.Join(err, os.Chown(dir, nobody, nobody)))
	shell(t, "install "+launch.Quote(self, dir+"/test"))
	c := exec.CommandContext(t.Context(), dir+"/test", "-test.v", "-test.run", "TestFiles|TestNetworkIsClosed|TestEmptyServer/(postgres|redis)")
	c.Dir, c.Env = dir, []string{"PATH=/usr/bin:/bin", "HOME=" + dir}
	c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	out, err := c.CombinedOutput()
	if t.Logf("%s", out); err != nil || !bytes.Contains(out, []byte("PASS: TestFiles/copy")) {
		t.Errorf("as nobody: %v", err)
	}
}

func TestSetupDoesNotWaitLongForAProgramThatNeverLogsIn(t *testing.T) {
	w := openWorld(t, configOf(scenario.Test{}))
	w.Test.Setup, w.Test.Command, w.Patience = `psql "$DATABASE_URL"`, []string{"sleep", "86400"}, time.Hour
	if err := w.SetUp(t.Context()); err == nil || !strings.Contains(err.Error(), "DATABASE_URL") {
		t.Errorf("got %v", err)
	}
}

func TestASandboxRemembersAClockThatCouldNotBeMoved(t *testing.T) {
	w := openWorld(t, configOf(scenario.Test{}))
	saved, reason := w.save(), errors.New("a timer is out of reach")
	must(t, w.Immovable())
	w.Clock().Spoil(reason)
	must(t, w.Restore(t.Context(), saved))
	if err := w.Immovable(); !errors.Is(err, reason) {
		t.Errorf("got %v, want %v", err, reason)
	}
}
