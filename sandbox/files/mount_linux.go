package files

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/sandbox/folder"
)

// mounter is the name under which mqlab's executable mounts the layers. Only a new process can get a user namespace.
// It reads an order, writes an outcome, and ends with its input.
const mounter = "mqlab-mounter"

type order struct {
	Layers   []layer
	Rootless bool
	Root     *root  // nil if the layers cover their folders where they are
	Stage    string // the folder in which that root is put together
	Fresh    bool   // the layers have no writes yet
}

type outcome struct {
	Failures map[string]string // by folder
	Error    string
}

func init() {
	if len(os.Args) == 0 || os.Args[0] != mounter {
		return
	}
	var o order
	result := outcome{Failures: map[string]string{}}
	err := json.NewDecoder(os.Stdin).Decode(&o)
	if err == nil {
		err = o.carryOut(result.Failures)
	}
	if err != nil {
		result.Error = err.Error()
	}
	_ = json.NewEncoder(os.Stdout).Encode(result) // fails if the parent has ended
	_, _ = io.Copy(io.Discard, os.Stdin)
	os.Exit(0)
}

// enter creates the namespace, and keeps it instead of an earlier one.
func (o *overlay) enter(ctx context.Context, layers []layer, fresh bool) (map[string]string, error) {
	c, rootless := exec.CommandContext(ctx, "/proc/self/exe"), os.Geteuid() != 0
	c.Args, c.SysProcAttr = []string{mounter}, &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS, Setpgid: true}
	if a := c.SysProcAttr; rootless {
		a.Cloneflags |= unix.CLONE_NEWUSER
		a.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		a.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	in, noInput := c.StdinPipe()
	out, noOutput := c.StdoutPipe()
	if err := cmp.Or(noInput, noOutput); err != nil {
		return nil, err
	}
	wait, err := process.Start(c)
	if err != nil {
		return nil, fmt.Errorf("the kernel refuses a new namespace: %w", cmp.Or(errors.Unwrap(err), err))
	}
	defer func() { _, _ = in.Close(), wait() }() // the outcome has the errors
	var result outcome
	wish := order{Layers: layers, Rootless: rootless, Root: o.newRoot, Stage: filepath.Join(o.dir, "root"), Fresh: fresh}
	if err := cmp.Or(json.NewEncoder(in).Encode(wish), json.NewDecoder(out).Decode(&result)); err != nil {
		return nil, fmt.Errorf("mount the overlay: %w", cmp.Or(ctx.Err(), err))
	}
	if result.Error != "" {
		return nil, errors.New(result.Error)
	}
	proc := fmt.Sprintf("/proc/%d/", c.Process.Pid)
	return result.Failures, cmp.Or(reopen(&o.root, proc+"root"), reopen(&o.namespace, proc+"ns/mnt"))
}

// reopen keeps the number of a descriptor, because the view refers to it.
func reopen(f **os.File, path string) error {
	opened, err := os.Open(path)
	switch {
	case err != nil:
		return err
	case *f == nil:
		*f = opened
		return nil
	}
	return errors.Join(unix.Dup3(int(opened.Fd()), int((*f).Fd()), unix.O_CLOEXEC), opened.Close())
}

func (o order) carryOut(failures map[string]string) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make the mounts private: %w", err)
	}
	options := map[string]string{} // before any folder is covered
	for _, l := range o.Layers {
		// Without volatile, the end of the overlay would wait for the whole disk.
		text := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s,volatile,index=off", pin(l.Lower), pin(l.Upper), pin(l.Work))
		if o.Rootless || folder.InUserNamespace() {
			options[l.Lower] = text + ",userxattr"
		} else {
			options[l.Lower] = text + ",metacopy=off,redirect_dir=off"
		}
	}
	writable := []string{"/proc"}
	cover := func(dir, at string) {
		if err := unix.Mount("overlay", at, "overlay", 0, options[dir]); err != nil {
			failures[dir] = "the kernel refuses the mount: " + err.Error()
		} else if staysReadOnly := dir == "/" && o.Root != nil && o.Root.ReadOnly; !staysReadOnly {
			writable = append(writable, dir)
		}
	}
	if o.Root == nil {
		for _, l := range o.Layers {
			cover(l.Lower, l.Lower)
		}
	} else if err := o.enterRoot(cover); err != nil {
		return err
	} else {
		writable = append(writable, o.Root.Files...)
	}
	err := unix.MountSetattr(unix.AT_FDCWD, "/", unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY})
	for _, dir := range writable {
		err = cmp.Or(err, allowWrites(dir))
	}
	if err != nil {
		return fmt.Errorf("make the other mounts read-only, which needs Linux 5.12: %w", err)
	}
	return nil
}

// allowWrites accepts a folder that another program has removed meanwhile, together with its overlay.
func allowWrites(dir string) error {
	err := unix.MountSetattr(unix.AT_FDCWD, dir, 0, &unix.MountAttr{Attr_clr: unix.MOUNT_ATTR_RDONLY})
	if errors.Is(err, unix.ENOENT) {
		return nil
	}
	return err
}

// pin returns a path that leads to a folder even below a later mount, and that needs no quotes in an option.
func pin(dir string) string {
	fd, _ := unix.Open(dir, unix.O_PATH|unix.O_DIRECTORY, 0) // the mount then fails
	return fmt.Sprintf("/proc/self/fd/%d", fd)
}
