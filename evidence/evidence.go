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
	"github.com/mqlab/mqlab/scenario"
)

// Folder is a run folder that is being written. Only the goroutine that runs the lab may use a
// Folder.
type Folder struct {
	Record Record
	dir    string // ends in .partial until Seal
	Replay Replay
	latest string
	watch  func(Moment)
}

// New creates ROOT/PRODUCT/LAB/TIME-RUN.partial. If watch is not nil, Note calls watch with each
// moment.
func New(root string, l *scenario.Lab, run string, started time.Time, watch func(Moment)) (*Folder, error) {
	parent, err := MakeFolder(root, filepath.Join(l.Product, l.Name))
	dir := filepath.Join(parent, started.UTC().Format("20060102T150405Z")+"-"+run+Partial)
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return nil, fmt.Errorf("create the run folder: %w", err)
	}
	e := &Folder{
		dir:    dir,
		watch:  watch,
		latest: filepath.Join(parent, "latest"),
		Replay: Replay{Schema: RecordSchema, Run: run},
		Record: Record{
			Schema:        RecordSchema,
			Run:           run,
			Product:       l.Product,
			Lab:           l.Name,
			Started:       started.UTC(),
			Scenario:      l.File,
			Expected:      l.Expected,
			ExpectedLines: l.Expected.Lines(),
			Changed:       l.Changed,
			First:         l.First,
			Fixtures:      map[string]string{},
			Steps:         []StepRecord{},
			Faults:        []FaultRecord{},
			States:        []StateRecord{},
		},
	}
	for name, f := range l.Fixtures {
		e.Record.Fixtures[name] = string(f.Body)
	}
	// Write the record now, so that the folder of a killed run can be identified.
	if _, err := e.writeJSON(RecordFile, e.Record); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	return e, nil
}

// Dir returns the folder's current path.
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
	e.Note(Moment{
		Time:    seen.UTC(),
		Kind:    "line",
		Step:    l.Step,
		File:    l.File,
		Line:    l.Number,
		SHA256:  lineDigest(l.Text),
		Content: strings.ToValidUTF8(l.Text[:min(len(l.Text), MaxLine)], "\uFFFD"),
	})
}

// State records the broker's state, or the error of the query.
func (e *Folder) State(r StateRecord, s brokers.State, err error) {
	m := Moment{Kind: "state", Step: r.Step, Checkpoint: r.Checkpoint, Message: r.Message, Key: r.Key}
	if err != nil {
		r.Err, m.Err = err.Error(), err.Error()
	} else {
		r.State, m.State = &s, &s
	}
	r.Time = time.Now().UTC() // when the answer arrived; State.Took is the latency
	r.Seq = e.Note(m)
	e.Record.States = append(e.Record.States, r)
}

// Spoil records a reason why the run is inconclusive, ignoring duplicates.
func (e *Folder) Spoil(format string, a ...any) {
	reason := fmt.Sprintf(format, a...)
	if !slices.Contains(e.Record.Spoiled, reason) {
		e.Record.Spoiled = append(e.Record.Spoiled, reason)
	}
}

// Write saves replay.json and run.json, each atomically.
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

// WriteFile writes a file to the folder atomically. Like the logs, the file is not synced to the disk.
func (e *Folder) WriteFile(name string, b []byte) (err error) {
	f, err := os.CreateTemp(e.dir, "."+name+"-*")
	if err != nil {
		return fmt.Errorf("write %s: %w", name, err)
	}
	_, err = f.Write(b)
	if err == nil {
		err = f.Chmod(0o644)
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

// Seal gives the folder of a complete run its final name and updates the `latest` link. The folder
// of an interrupted run stays partial.
func (e *Folder) Seal() error {
	if !e.Record.Complete {
		return nil
	}
	final := strings.TrimSuffix(e.dir, Partial)
	if err := os.Rename(e.dir, final); err != nil {
		return fmt.Errorf("rename the run folder: %w", err)
	}
	e.dir = final
	// Replace the link by renaming, so that concurrent runs always find a link.
	tmp := e.latest + "-" + e.Record.Run
	if err := os.Symlink(filepath.Base(final), tmp); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("point latest to the run: %w", err)
	}
	if err := os.Rename(tmp, e.latest); err != nil {
		return errors.Join(fmt.Errorf("point latest to the run: %w", err), os.Remove(tmp))
	}
	return nil
}
