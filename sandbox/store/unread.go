package store

import (
	"os"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
)

// forbidden matches the errors of PostgreSQL, MySQL and MongoDB for a table that the user may not read.
var forbidden = lazy.Regexp(`permission denied for|Error 114[23]|\(Unauthorized\)`)

// concerned leaves out the tables that the program's user may not read, and that its requests do not change.
func (c *changes) concerned(all []Unread) (unread []Unread) {
	for _, u := range all {
		u.Unnamed = forbidden().MatchString(u.Err.Error()) && !c.name(u.Name)
		if !u.Unnamed || c.opaque {
			unread = append(unread, u)
		}
	}
	return unread
}

// IsBinaryFile reports whether a file holds data that Read cannot make rows of.
func (s *Stores) IsBinaryFile(name string) bool {
	s.noting.Lock()
	path := s.files.view.Path(name)
	s.noting.Unlock()
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || noData().MatchString(name) || sqlitecopy.IsSQLite(sqliteSuffix().ReplaceAllString(path, "")) {
		return false
	}
	content, _ := readPart(path, 0, largestFile) // Read reports the error
	return isBinary(content)
}
