package store

import (
	"archive/zip"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
)

// member is a file, or an entry of an archive.
type member struct{ path, content string }

// unpack returns the content of a gzip or zip file. Any other file is its own only member, and so is a damaged archive.
// most limits the unpacked bytes.
func unpack(path, content string, most int) ([]member, error) {
	u := &unpacker{room: int64(most)}
	var err error
	switch {
	case strings.HasPrefix(content, "\x1f\x8b"):
		err = u.addGzip(path, content)
	case strings.HasPrefix(content, "PK\x03\x04"):
		err = u.addZip(path, content)
	}
	switch {
	case u.room < 0:
		return nil, fmt.Errorf("%w (unpacked, the file has more than %d MB)", errTooMany, most>>20)
	case err != nil, u.members == nil:
		return []member{{path, content}}, nil //nolint:nilerr // the damage shows as a difference
	}
	return u.members, nil
}

type unpacker struct {
	members []member
	room    int64 // negative once the content has exceeded the limit
}

func (u *unpacker) addGzip(path, content string) error {
	r, err := gzip.NewReader(strings.NewReader(content))
	if err != nil {
		return err
	}
	return u.add(path, r)
}

func (u *unpacker) addZip(path, content string) error {
	archive, err := zip.NewReader(strings.NewReader(content), int64(len(content)))
	if err != nil {
		return err
	}
	for _, entry := range archive.File {
		r, err := entry.Open()
		if err == nil {
			err = u.add(path+"/"+entry.Name, r)
		}
		if err != nil || u.room < 0 {
			return err
		}
	}
	return nil
}

func (u *unpacker) add(path string, r io.ReadCloser) error {
	data, err := io.ReadAll(io.LimitReader(r, u.room+1))
	u.members, u.room = append(u.members, member{path, string(data)}), u.room-int64(len(data))
	return errors.Join(err, r.Close())
}
