//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"encoding/binary"
	"os"
	"regexp"
	"sync"
	"syscall"

	"github.com/mqlab/mqlab/observe/confine"
)

// The file format is described at https://www.sqlite.org/fileformat2.html.
const (
	sqliteMagic    = "SQLite format 3\x00"
	walFrameHeader = 24 // bytes; the second integer is zero unless the frame commits
	journalHeader  = 28 // bytes; filling the header with zeros commits
)

var sqliteSuffix = regexp.MustCompile(`-(journal|wal|shm)$`)

// inSQLite recognizes a change to a SQLite database. The change that ends a transaction is
// named COMMIT. All other changes under a journal are provisional.
func inSQLite(v confine.View, c Change) Change {
	suffix := sqliteSuffix.FindString(c.Target)
	database := c.Target[:len(c.Target)-len(suffix)]
	file := v.Root + database // the kernel names an open file without any link
	if c.Verb != "write" {
		file = v.Path(database)
	}
	journaled := c.Verb == "write" && (exists(file+"-journal") || exists(file+"-wal"))
	outsideTransaction := suffix == "" && !journaled
	if outsideTransaction || !isSQLite(file) {
		return c
	}
	if commits(c, suffix) {
		return Change{Verb: "write", Target: database, Text: "COMMIT"}
	}
	c.Text, c.Provisional = "", true
	return c
}

func commits(c Change, suffix string) bool {
	switch suffix {
	case "-journal":
		return c.Verb == "remove" || c.Verb == "truncate" || bytes.Equal(c.Data, make([]byte, journalHeader))
	case "-wal":
		return len(c.Data) == walFrameHeader && binary.BigEndian.Uint32(c.Data[4:]) != 0
	}
	return false
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// databases are the files that were recognized. Each file is opened only until then, because
// closing a file releases the locks that the caller's own SQLite holds on it.
var databases sync.Map

func isSQLite(path string) bool {
	if _, known := databases.Load(path); known {
		return true
	}
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return false
	}
	defer f.Close()
	head := make([]byte, len(sqliteMagic))
	if _, err := f.ReadAt(head, 0); err != nil || string(head) != sqliteMagic {
		return false
	}
	databases.Store(path, true)
	return true
}
