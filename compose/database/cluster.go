package database

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"sync"
	"syscall"

	"github.com/mqlab/mqlab/brokers"
)

// emptyCluster holds the output of this process's first successful initdb. Writing a copy is much
// faster than running initdb again.
var emptyCluster struct {
	sync.Mutex
	files []clusterFile // each folder precedes its content
}

// clusterFile is a file or folder of a PostgreSQL data folder.
type clusterFile struct {
	path    string // relative to the data folder
	folder  bool
	content []byte
}

// createCluster fills initdb's working folder with an empty database cluster. createCluster runs
// initdb only if there is no cluster to copy.
func createCluster(ctx context.Context, initdb *exec.Cmd) error {
	emptyCluster.Lock()
	defer emptyCluster.Unlock()
	if err := ctx.Err(); err != nil { // Ctrl-C may have ended another run's initdb meanwhile
		return fmt.Errorf("create the database: %w", err)
	}
	if emptyCluster.files != nil {
		return writeCluster(initdb.Dir, emptyCluster.files, initdb.SysProcAttr.Credential)
	}
	if out, err := initdb.CombinedOutput(); err != nil {
		return fmt.Errorf("run initdb: %w: %s", err, brokers.LastWords(out))
	}
	files, err := readCluster(os.DirFS(initdb.Dir))
	if err != nil {
		return fmt.Errorf("read the files of initdb: %w", err)
	}
	emptyCluster.files = files
	return nil
}

func readCluster(dir fs.FS) (files []clusterFile, err error) {
	err = fs.WalkDir(dir, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		f := clusterFile{path: path, folder: entry.IsDir()}
		if !f.folder {
			f.content, err = fs.ReadFile(dir, path)
		}
		files = append(files, f)
		return err
	})
	return files, err
}

// writeCluster writes the files into dir. A nil owner means the current user.
func writeCluster(dir string, files []clusterFile, owner *syscall.Credential) (err error) {
	root, err := os.OpenRoot(dir) // keeps the owner's symlinks from redirecting a write
	if err != nil {
		return fmt.Errorf("copy the empty database: %w", err)
	}
	defer root.Close() //nolint:errcheck // only a handle
	for _, f := range files {
		if f.folder {
			err = root.Mkdir(f.path, 0o700)
		} else {
			err = root.WriteFile(f.path, f.content, 0o600)
		}
		if err == nil && owner != nil {
			err = root.Lchown(f.path, int(owner.Uid), int(owner.Gid))
		}
		if err != nil {
			return fmt.Errorf("copy the empty database: %w", err)
		}
	}
	return nil
}
