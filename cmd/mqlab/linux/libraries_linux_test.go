package linux

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/sandbox/project"
)

func TestADynamicExecutableRunsInAnEmptyRoot(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	cat, err := exec.LookPath("cat")
	must(err)
	mappings, err := exec.CommandContext(t.Context(), cat, "/proc/self/maps").Output()
	must(err)
	files, err := withLibraries(cat, filesIn(mappings))
	must(err)
	files["greeting"] = []byte("hello")
	root := t.TempDir()
	must(os.Mkdir(root+project.Folder, 0o755))
	for name, content := range files {
		must(os.WriteFile(filepath.Join(root, project.Folder, name), content, 0o755))
	}
	c := exec.CommandContext(t.Context(), project.Program, project.Folder+"/greeting")
	c.Args[0], c.Dir, c.SysProcAttr = "cat", "/", &syscall.SysProcAttr{Chroot: root}
	if os.Geteuid() != 0 {
		c.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
	}
	if out, err := c.CombinedOutput(); string(out) != "hello" {
		t.Errorf("got %q, %v", out, err)
	}
}
