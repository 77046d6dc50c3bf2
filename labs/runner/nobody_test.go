package runner

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

// partNobody makes the test binary act as an unprivileged runner, because root ignores mode bits.
const partNobody = "nobody"

// runAsNobody runs a lab as a user who does not own the run folder.
func runAsNobody(root string) int {
	if err := errors.Join(syscall.Setgid(65534), syscall.Setuid(65534)); err != nil {
		fmt.Println(err)
		return 64
	}
	b := newFakeBroker(root)
	r := &Runner{Driver: b, Control: b, Program: []string{"/no/such/program"}, Root: root, Version: "test"}
	_, err := r.Run(context.Background(), &scenario.Lab{ID: "rabbitmq/decoy", Product: "rabbitmq", Name: "decoy"})
	fmt.Println(err)
	if errors.Is(err, os.ErrPermission) {
		return 3
	}
	return 1
}

func TestRunsFolderThatIsReadOnly(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	if err := os.Chmod(root, 0o555); err != nil {
		t.Fatal(err)
	}
	var out []byte
	if os.Getuid() == 0 {
		c := exec.CommandContext(t.Context(), os.Args[0], root)
		c.Env = append(os.Environ(), envPart+"="+partNobody)
		got, err := c.CombinedOutput()
		if c.ProcessState == nil || c.ProcessState.ExitCode() != 3 {
			t.Fatalf("the runner ended with %v, want a permission error:\n%s", err, got)
		}
		out = got
	} else {
		st := scene{steps: "  - {name: producer}\n"}.set(t)
		st.runner.Root = root
		st.play(t)
		if !errors.Is(st.err, os.ErrPermission) {
			t.Fatalf("Run: %v, want a permission error", st.err)
		}
		out = []byte(st.err.Error())
	}
	if !strings.Contains(string(out), "create the run folder: ") || !strings.Contains(string(out), root) {
		t.Errorf("the message is %q, want the operation and the folder", out)
	}
	if left := globFiles(t, root, "*"); len(left) != 0 {
		t.Errorf("left behind: %q", left)
	}
}

// smallDisk mounts a file system of the given size.
func smallDisk(t *testing.T, size string) string {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size="+size, "none", dir).CombinedOutput(); err != nil {
		t.Skipf("cannot mount a small tmpfs: %v %s", err, out)
	}
	t.Cleanup(func() {
		if out, err := exec.CommandContext(context.Background(), "umount", "--lazy", dir).CombinedOutput(); err != nil {
			t.Errorf("unmount %s: %v %s", dir, err, out)
		}
	})
	return dir
}

func TestDiskThatIsFull(t *testing.T) {
	t.Parallel()
	t.Run("before the run", func(t *testing.T) {
		t.Parallel()
		st := scene{steps: "  - {name: producer}\n"}.set(t)
		st.runner.Root = smallDisk(t, "64k")
		if err := os.WriteFile(filepath.Join(st.runner.Root, "full"), make([]byte, 1<<20), 0o644); !errors.Is(err, syscall.ENOSPC) {
			t.Fatalf("fill the disk: %v", err)
		}
		st.play(t)
		if !errors.Is(st.err, syscall.ENOSPC) {
			t.Errorf("Run: %v, want ENOSPC", st.err)
		}
		if left := globFiles(t, st.runner.Root, "rabbitmq/*/[^.]*"); len(left) != 0 {
			t.Errorf("left behind: %q", left)
		}
	})
	t.Run("in mid-run", func(t *testing.T) {
		t.Parallel()
		st := scene{steps: "  - {name: producer}\n  - {name: consumer}\n", left: 1,
			acts: map[string][]string{"consumer": {"long 10485760", "log received order-1001", "exit 0"}}}.set(t)
		st.runner.Root = smallDisk(t, "1m")
		st.play(t)
		if !errors.Is(st.err, syscall.ENOSPC) || !strings.Contains(fmt.Sprint(st.err), "save the output of consumer") {
			t.Errorf("Run: %v, want ENOSPC and the step's name", st.err)
		}
		st.gone(t, "consumer")
	})
}
