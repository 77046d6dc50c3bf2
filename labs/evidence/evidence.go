package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
)

// Folder is that of one run while it is written. It belongs to the
// goroutine that runs the lab.
type Folder struct {
	Record Record
	dir    string // ends in .partial until Seal
	Replay Replay
	latest string
	watch  func(Moment)
}

// New makes ROOT/PRODUCT/LAB/TIME-RUN.partial. watch is called with each moment
// as it is noted; it may be nil.
func New(root string, l *labs.Lab, run string, started time.Time, watch func(Moment)) (*Folder, error) {
	parent := filepath.Join(root, l.Product, l.Name)
	dir := filepath.Join(parent, started.UTC().Format("20060102T150405Z")+"-"+run+Partial)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, fmt.Errorf("make the run folder: %w", err)
	}
	e := &Folder{dir: dir, watch: watch, latest: filepath.Join(parent, "latest"), Replay: Replay{Schema: RecordSchema, Run: run},
		Record: Record{Schema: RecordSchema, Run: run, Product: l.Product, Lab: l.Name, Started: started.UTC(), Scenario: l.File, Expected: l.Expected, Changed: l.Changed, First: l.First,
			Fixtures: map[string]string{}, Steps: []StepRecord{}, Faults: []FaultRecord{}, States: []StateRecord{}}}
	for name, f := range l.Fixtures {
		e.Record.Fixtures[name] = string(f.Body)
	}
	// A first record, so that a folder whose run was killed says what it was.
	if _, err := e.writeJSON(RecordFile, e.Record); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return e, nil
}

// Dir is the folder as it is called now.
func (e *Folder) Dir() string { return e.dir }

// Note adds a moment and returns its number.
func (e *Folder) Note(m Moment) int {
	m.Seq = len(e.Replay.Moments) + 1
	if m.Time.IsZero() {
		m.Time = time.Now().UTC()
	}
	e.Replay.Moments = append(e.Replay.Moments, m)
	if e.watch != nil {
		e.watch(m)
	}
	return m.Seq
}

// Line adds a log line.
func (e *Folder) Line(l LogLine) { e.LineAt(l, time.Now()) }

// LineAt adds a log line that was seen at an earlier time.
func (e *Folder) LineAt(l LogLine, seen time.Time) {
	e.Note(Moment{Time: seen.UTC(), Kind: "line", Step: l.Step, File: l.File, Line: l.Number, SHA256: lineDigest(l.Text),
		Content: strings.ToValidUTF8(l.Text[:min(len(l.Text), MaxLine)], "\uFFFD")})
}

// State adds the broker's answer, or that there was none.
func (e *Folder) State(r StateRecord, s brokers.State, err error) {
	m := Moment{Kind: "state", Step: r.Step, Checkpoint: r.Checkpoint, Message: r.Message, Key: r.Key}
	if err != nil {
		r.Err, m.Err = err.Error(), err.Error()
	} else {
		r.State, m.State = &s, &s
	}
	r.Time = time.Now().UTC() // the answer's; State.Took says how long before it was asked
	r.Seq = e.Note(m)
	e.Record.States = append(e.Record.States, r)
}

// Spoil adds a reason why nothing can be concluded, once.
func (e *Folder) Spoil(format string, a ...any) {
	reason := fmt.Sprintf(format, a...)
	if !slices.Contains(e.Record.Spoiled, reason) {
		e.Record.Spoiled = append(e.Record.Spoiled, reason)
	}
}

// write puts what is known into the folder, each file whole or not at all.
func (e *Folder) Write() error {
	replay, err := e.writeJSON(ReplayFile, e.Replay)
	e.Record.Replay = digest(string(replay))
	_, err2 := e.writeJSON(RecordFile, e.Record)
	return errors.Join(err, err2)
}

func (e *Folder) writeJSON(name string, v any) ([]byte, error) {
	b, err := json.MarshalIndent(v, "", " ")
	if err != nil {
		return nil, fmt.Errorf("write %s: %w", name, err)
	}
	b = append(b, '\n')
	return b, e.WriteFile(name, b)
}

// WriteFile puts a file into the folder: whole and on disk, or not at all.
func (e *Folder) WriteFile(name string, b []byte) (err error) {
	f, err := os.CreateTemp(e.dir, "."+name+"-*")
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	_, err = f.Write(b)
	if err == nil {
		err = f.Chmod(0o644)
	}
	if err == nil {
		err = f.Sync()
	}
	err = errors.Join(err, f.Close())
	if err == nil {
		err = os.Rename(f.Name(), filepath.Join(e.dir, name))
	}
	if err != nil {
		return errors.Join(fmt.Errorf("write %s: %w", name, err), os.Remove(f.Name()))
	}
	return nil
}

// Seal gives a complete run its final name and points `latest` to it. The
// folder of an interrupted run stays partial.
func (e *Folder) Seal() error {
	if !e.Record.Complete {
		return nil
	}
	final := strings.TrimSuffix(e.dir, Partial)
	if err := os.Rename(e.dir, final); err != nil {
		return fmt.Errorf("name the run folder: %w", err)
	}
	e.dir = final
	// Made beside and renamed, so that two runs at once never find it missing.
	tmp := e.latest + "-" + e.Record.Run
	if err := os.Symlink(filepath.Base(final), tmp); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("point latest to the run: %w", err)
	}
	if err := os.Rename(tmp, e.latest); err != nil {
		return errors.Join(fmt.Errorf("point latest to the run: %w", err), os.Remove(tmp))
	}
	return nil
}
