package container

import (
	"archive/tar"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/internal/tempdir"
)

// enclose makes the project a sandbox.
func (s *Stack) enclose(ctx context.Context) error {
	if err := s.project.seal(); err != nil {
		return err
	}
	s.copies = map[string]string{}
	return s.copyMounts(ctx)
}

// seal takes every way out from the services of a sandbox, or says why it cannot.
func (p project) seal() error {
	started := append(p.dependencies(), p.tested)
	for _, name := range started {
		o := child(p.services(), name)
		if key := privilegeOf(o); key != "" {
			return fmt.Errorf("the service %q has %s, by which it could change this machine; remove that key for a test in the sandbox", name, key)
		}
		delete(o, "logging") // the engine would send the lines
		if mode, _ := o["network_mode"].(string); mode != "host" && mode != "none" && !strings.HasPrefix(mode, "service:") {
			delete(o, "network_mode")
		}
	}
	for name := range child(p.file, "networks") {
		o := child(child(p.file, "networks"), name)
		// An internal network would still reach this machine's address on its bridge.
		o["internal"], o["enable_ipv6"], o["driver_opts"] = true, false, object{"com.docker.network.bridge.inhibit_ipv4": "true"}
	}
	mounts, err := p.mounts(started...)
	for _, m := range mounts {
		if m.bind && (special(m.source) || m.readOnly && hasSocket(m.source)) {
			return fmt.Errorf("the service %q mounts %s, where a socket or a device leads out of the sandbox; remove that mount", m.service, m.source)
		}
	}
	return err
}

// privilegeOf returns a key that gives a service a part of this machine, or "".
func privilegeOf(service object) string {
	for _, key := range []string{"privileged", "use_api_socket", "pid", "ipc", "devices"} {
		if value := service[key]; len(items(value)) > 0 || value == true || value == "host" {
			return key
		}
	}
	return ""
}

func hasSocket(folder string) bool {
	entries, _ := os.ReadDir(folder) // a file has no entries
	return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Type()&fs.ModeSocket != 0 })
}

// largestCopy bounds the bytes in a mounted folder.
const largestCopy = 1 << 30

// copyMounts gives each writable bind mount a private copy. A dependency's folder that cannot be copied is left to protect.
func (s *Stack) copyMounts(ctx context.Context) error {
	p := s.project
	mounts, err := p.mounts(append(p.dependencies(), p.tested)...)
	used, unknown := s.engine.usedPaths(ctx)
	if err = cmp.Or(err, unknown); err != nil {
		return err
	}
	mounts = slices.DeleteFunc(mounts, func(m mount) bool { return !m.bind })
	copied := map[string]bool{}
	for _, m := range mounts {
		if m.readOnly {
			continue
		}
		source := realPath(m.source)
		err := checkCopy(source)
		if m.service == p.tested && err != nil {
			return fmt.Errorf("copy the mount %s: %w; add :ro to the mount, or use a named volume", m.source, err)
		}
		changing := m.service != p.tested && slices.Contains(used, source) // a server's data
		copied[source] = copied[source] || err == nil && !changing
	}
	for _, m := range mounts {
		if copied[realPath(m.source)] {
			err = cmp.Or(err, s.mountCopy(m))
		}
	}
	return err
}

// checkCopy returns why a path cannot be copied. A missing path stands for an empty folder.
func checkCopy(path string) error {
	var size int64
	return filepath.Walk(path, func(_ string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		} else if err != nil {
			return err
		}
		if size += info.Size(); size > largestCopy {
			return errors.New("it has more than 1 GB")
		}
		return nil
	})
}

// mountCopy uses a volume for a folder, so that the engine removes the files of any owner. A volume cannot be a single file.
func (s *Stack) mountCopy(m mount) (err error) {
	source := realPath(m.source)
	name := fmt.Sprintf("%s-%.6x", s.name, sha256.Sum256([]byte(source)))
	s.say(fmt.Sprintf("%s gets a copy of %s", m.service, m.source))
	if info, err := os.Stat(source); err != nil || info.IsDir() {
		s.copies[name] = source
		child(s.project.file, "volumes")[name] = object{"external": true, "name": name}
		m.replace("volume", name)
		(*m.entry).(object)["volume"] = object{"nocopy": true}
		return nil
	}
	if s.removeFiles == nil {
		s.files, s.removeFiles, err = tempdir.New()
	}
	content, unread := os.ReadFile(source)
	if err = cmp.Or(err, unread); err != nil {
		return fmt.Errorf("copy the mount %s: %w", m.source, err)
	}
	file := filepath.Join(s.files, name)
	m.replace("bind", file)
	return cmp.Or(os.WriteFile(file, content, 0o600), adoptMode(file, source))
}

func adoptMode(file, original string) error {
	info, err := os.Stat(original)
	if err != nil {
		return err
	}
	owner := info.Sys().(*syscall.Stat_t)
	_ = os.Chown(file, int(owner.Uid), int(owner.Gid)) // only root can give a file away
	return os.Chmod(file, info.Mode())
}

// copyFolder is where a volume is mounted while it is filled.
const copyFolder = "/.mqlab-copy"

// fillCopies creates the volumes of mountCopy.
func (s *Stack) fillCopies(ctx context.Context, labels map[string]string) error {
	for volume, source := range s.copies {
		var packing sync.WaitGroup
		archive, w := io.Pipe()
		packing.Go(func() { w.CloseWithError(packFolder(w, source)) })
		err := s.fillVolume(ctx, volume, copyFolder, client.CopyToContainerOptions{DestinationPath: "/", Content: archive}, labels)
		_ = archive.Close() // never fails
		if packing.Wait(); err != nil {
			return fmt.Errorf("copy %s into a volume: %w", source, err)
		}
	}
	return nil
}

// packFolder writes an archive of a folder under the name of copyFolder, with its owner and without its sockets.
func packFolder(to io.Writer, folder string) error {
	w := tar.NewWriter(to)
	return cmp.Or(addFolder(w, folder, copyFolder[1:]), w.Close())
}

// addFolder adds a folder or a file to an archive, under another name.
func addFolder(w *tar.Writer, folder, name string) error {
	return filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
		if errors.Is(err, fs.ErrNotExist) || err == nil && info.Mode()&(fs.ModeSocket|fs.ModeDevice) != 0 {
			return nil
		} else if err != nil {
			return err
		}
		link, _ := os.Readlink(path) // empty for other files
		header, err := tar.FileInfoHeader(info, link)
		if err != nil {
			return err
		}
		header.Name = name + path[len(folder):]
		if err := w.WriteHeader(header); err != nil || !info.Mode().IsRegular() {
			return err
		}
		f, err := os.Open(path)
		if err == nil {
			_, err = io.CopyN(w, f, header.Size)
		}
		return cmp.Or(err, f.Close())
	})
}

func (s *Stack) removeCopiedFiles() error {
	if s.removeFiles == nil {
		return nil
	}
	return s.removeFiles()
}
