package report

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/textfile"
)

// Shard is a part of a selection of tests or labs. The zero value is the whole selection.
// A Shard is also the value of --shard.
type Shard struct {
	Index     int    `json:"index" jsonschema:"from 1"`
	Count     int    `json:"count"`
	Selection string `json:"selection" jsonschema:"a hash of the names of the tests or labs in all shards"`
}

const mostShards = 1000

func (s *Shard) valid() bool { return 1 <= s.Index && s.Index <= s.Count && s.Count <= mostShards }

// Set reads INDEX/COUNT.
func (s *Shard) Set(text string) error {
	index, count, _ := strings.Cut(text, "/")
	s.Index, _ = strconv.Atoi(strings.TrimSpace(index)) // 0 is invalid
	s.Count, _ = strconv.Atoi(strings.TrimSpace(count))
	if !s.valid() {
		return fmt.Errorf("expected I/N, such as 1/4, with I from 1 to N and N at most %d", mostShards)
	}
	return nil
}

// Type names the value in the help.
func (*Shard) Type() string { return "shard" }

func (s *Shard) String() string {
	if !s.valid() {
		return ""
	}
	return fmt.Sprintf("%d/%d", s.Index, s.Count)
}

// Take deals the items out to the shards in turn, and returns the share of s. Take sets s.Selection.
func Take[T any](s *Shard, items []T, name func(T) string) (share []T) {
	if !s.valid() {
		return items
	}
	var names []string
	for i, item := range items {
		names = append(names, name(item))
		if i%s.Count == s.Index-1 {
			share = append(share, item)
		}
	}
	s.Selection = fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(names, "\n"))))
	return share
}

// LoadShards reads reports, and groups them in the order of their shards. A missing shard has no report, and a shard
// of split tests has several. Split tests without --shard form a single shard. failures has the runs of the commands
// that have ended before they knew their shard.
func LoadShards(files []string) (shards [][]*Document, failures []Run, err error) {
	var first Shard
	for _, file := range files {
		d, err := loadShard(file)
		if err != nil {
			return nil, nil, fmt.Errorf("read %s: %w", file, err)
		}
		if d.isFailure() {
			failures = append(failures, Run{Lab: file, Outcome: Failed, Exit: d.Exit, Error: d.Runs[0].Error})
			continue
		}
		if shards == nil {
			first, shards = d.Shard, make([][]*Document, d.Shard.Count)
		}
		if d.Shard.Count != first.Count || d.Shard.Selection != first.Selection {
			return nil, nil, fmt.Errorf("%s and %s belong to different runs: the number of shards or the selection differs", files[0], file)
		}
		shards[d.Shard.Index-1] = append(shards[d.Shard.Index-1], d)
	}
	return shards, failures, nil
}

// IsShard reports whether a file is the report of a shard or of a part.
func IsShard(file string) bool {
	d, err := loadShard(file)
	return err == nil && !d.isFailure()
}

func loadShard(file string) (*Document, error) {
	f, err := textfile.Read(file, textfile.Large)
	if err != nil {
		return nil, err
	}
	d := &Document{File: file}
	switch err := json.Unmarshal(f.Data, d); {
	case err != nil:
		return nil, fmt.Errorf("the file is not a complete JSON report: %w", err)
	case d.isFailure():
	case !d.Shard.valid() && !d.Split():
		return nil, errors.New("the file was not written with --shard and --json, or with --split and --json")
	case d.Schema != 1:
		return nil, fmt.Errorf("schema %d, this mqlab reads 1", d.Schema)
	case !d.Shard.valid():
		d.Shard = Shard{Index: 1, Count: 1}
	}
	return d, nil
}
