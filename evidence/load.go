package evidence

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/scenario"
)

// MaxLine is the length of the longest line that is parsed, in bytes. Longer lines count as
// foreign.
const MaxLine = 256 << 10

// Run is the evidence loaded from a run folder.
type Run struct {
	Dir     string
	Record  *Record // nil for a folder written by another program
	Product string
	Lab     string
	Steps   []StepLog // in the order of the plan; without a record, by name
	// Altered describes the log lines that do not match the SHA-256 sums in replay.json. Altered is
	// empty for a run that recorded no replay.json.
	Altered []string
	// Moments are the runner's events, in order. For another program's run they are the log lines,
	// sorted by time.
	Moments []Moment
}

// StepLog is a step's structured log.
type StepLog struct {
	Name  string
	File  string // relative to the run folder
	Lines []LogLine
}

// LogLine is a line of a step's standard output.
type LogLine struct {
	scenario.Line // empty when the line is foreign or broken
	Step          string
	File          string    // relative to the run folder
	Number        int       // from 1
	Text          string    // without the line ending
	Broken        error     // the parse error of a malformed structured line
	Time          time.Time // in a Run, a line without a timestamp inherits the previous line's time
}

// Own reports whether the line is a well-formed structured line.
func (l LogLine) Own() bool { return l.Prefix != "" }

// ReadLine parses a line of a step's output.
func ReadLine(step, file string, number int, text string) LogLine {
	l := LogLine{Step: step, File: file, Number: number, Text: text}
	if len(text) > MaxLine {
		return l
	}
	if parsed, _, err := scenario.ParseLine(text); err != nil {
		l.Broken = err
	} else {
		l.Line = parsed
		l.Time, _ = time.Parse(time.RFC3339Nano, l.Get("timestamp")) // zero if invalid
	}
	return l
}

// RunOf returns a run that has no folder. lines are the lines of all steps.
func RunOf(record *Record, lines []LogLine) *Run {
	r := &Run{Record: record, Product: record.Product, Lab: record.Lab}
	for _, l := range lines {
		i := slices.IndexFunc(r.Steps, func(s StepLog) bool { return s.Name == l.Step })
		if i < 0 {
			i, r.Steps = len(r.Steps), append(r.Steps, StepLog{Name: l.Step, File: l.File})
		}
		r.Steps[i].Lines = append(r.Steps[i].Lines, l)
	}
	slices.SortFunc(r.Steps, func(a, b StepLog) int { return strings.Compare(a.File, b.File) })
	r.Moments = r.momentsFromLogs()
	return r
}

// ErrPartial means that a run folder was never completed.
var ErrPartial = errors.New("the run is not complete")

// LoadRun reads a run folder. A folder written by another program has logs but no run.json. For an
// incomplete run LoadRun returns ErrPartial, unless partialToo is set.
func LoadRun(dir string, partialToo bool) (*Run, error) {
	r := &Run{Dir: dir}
	var err error
	if r.Record, err = LoadRecord(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if r.Record != nil {
		r.Product, r.Lab = r.Record.Product, r.Record.Lab
	}
	clean := filepath.Clean(dir)
	partial := strings.HasSuffix(clean, Partial) || r.Record != nil && !r.Record.Complete
	if partial && !partialToo {
		return nil, fmt.Errorf("read the run in %s: %w", dir, ErrPartial)
	}
	if err := r.logs(); err != nil {
		return nil, err
	}
	if r.Record != nil {
		if err := r.compare(); err != nil {
			return nil, err
		}
	}
	if r.Moments == nil {
		r.Moments = r.momentsFromLogs()
	}
	return r, r.identify()
}

// LoadRecord reads run.json. The error wraps fs.ErrNotExist if the file is missing.
func LoadRecord(dir string) (*Record, error) {
	path := filepath.Join(dir, RecordFile)
	f, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return nil, fmt.Errorf("read the run: %w", err)
	}
	r := &Record{}
	if err := json.Unmarshal(f.Data, r); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if r.Schema != RecordSchema {
		return nil, fmt.Errorf("read %s: schema %d, this mqlab reads %d", path, r.Schema, RecordSchema)
	}
	return r, nil
}

// compare checks the logs against the digests in replay.json.
func (r *Run) compare() error {
	b, err := textfile.ReadBytes(filepath.Join(r.Dir, ReplayFile), textfile.Large)
	missing := errors.Is(err, fs.ErrNotExist)
	if missing && r.Record.Replay == "" {
		return nil // another program wrote the record, or the run was killed
	}
	replaced := err == nil && r.Record.Replay != "" && digest(string(b)) != r.Record.Replay
	if missing || replaced {
		r.Altered = append(r.Altered, ReplayFile+" is missing or was changed, so the logs cannot be verified")
		return nil
	}
	var replay Replay
	if err == nil {
		err = json.Unmarshal(b, &replay)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", filepath.Join(r.Dir, ReplayFile), err)
	}
	r.Moments = replay.Moments
	seen := map[string][]string{}
	for _, m := range replay.Moments {
		if m.Kind == "line" {
			seen[m.File] = append(seen[m.File], m.SHA256)
		}
	}
	for _, s := range r.Steps {
		r.compareStep(s, seen[s.File])
	}
	return nil
}

func (r *Run) momentsFromLogs() []Moment {
	var ms []Moment
	for _, s := range r.Steps {
		for _, l := range s.Lines {
			ms = append(ms, Moment{
				Time:    l.Time,
				Kind:    "line",
				Step:    l.Step,
				File:    l.File,
				Line:    l.Number,
				Content: l.Text,
			})
		}
	}
	slices.SortStableFunc(ms, func(a, b Moment) int { return a.Time.Compare(b.Time) })
	return ms
}

func (r *Run) compareStep(s StepLog, sums []string) {
	for i, l := range s.Lines {
		switch {
		case l.Text == "" && i >= len(sums):
			// an empty log parses as a single empty line
		case i >= len(sums):
			r.Altered = append(r.Altered, fmt.Sprintf("%s:%d was added after the run", s.File, l.Number))
			return
		case lineDigest(l.Text) != sums[i]:
			r.Altered = append(r.Altered, fmt.Sprintf("%s:%d was changed after the run", s.File, l.Number))
			return
		}
	}
	if len(s.Lines) < len(sums) {
		r.Altered = append(r.Altered, fmt.Sprintf("%s lacks lines that the runner saw", s.File))
	}
}

// lineDigest hashes the first MaxLine bytes of a line.
func lineDigest(text string) string { return digest(text[:min(len(text), MaxLine)]) }

func digest(text string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}

func (r *Run) logs() error {
	files, err := os.ReadDir(r.Dir) // sorted; a glob would misread a [ in the path
	if err != nil {
		return fmt.Errorf("read the run: %w", err)
	}
	for _, f := range files {
		name := f.Name()
		if name == scenario.ReportFile || !strings.HasSuffix(name, scenario.OutSuffix) {
			continue
		}
		b, err := textfile.ReadBytes(filepath.Join(r.Dir, name), textfile.Large)
		if err != nil {
			return fmt.Errorf("read the run's logs: %w", err)
		}
		r.Steps = append(r.Steps, readLog(strings.TrimSuffix(name, scenario.OutSuffix), name, b))
	}
	if len(r.Steps) == 0 && r.Record == nil {
		hint := ""
		if _, err := os.Stat(filepath.Join(r.Dir, "latest")); err == nil {
			hint = "; did you mean " + filepath.Join(r.Dir, "latest") + "?"
		}
		return fmt.Errorf("read the run in %s: the folder holds neither %s nor a *%s%s", r.Dir, RecordFile, scenario.OutSuffix, hint)
	}
	if r.Record != nil {
		slices.SortStableFunc(r.Steps, func(a, b StepLog) int { return r.place(a.Name) - r.place(b.Name) })
	}
	return nil
}

func readLog(step, file string, b []byte) StepLog {
	log := StepLog{Name: step, File: file}
	for i, text := range bytes.Split(bytes.TrimSuffix(b, []byte("\n")), []byte("\n")) {
		l := ReadLine(step, file, i+1, string(bytes.TrimSuffix(text, []byte("\r"))))
		if i > 0 && l.Time.IsZero() {
			l.Time = log.Lines[i-1].Time
		}
		log.Lines = append(log.Lines, l)
	}
	return log
}

// place returns a step's position in the plan.
func (r *Run) place(step string) int {
	return slices.IndexFunc(r.Record.Steps, func(s StepRecord) bool { return s.Name == step })
}

// identify takes product and lab from the lines of a folder without a record.
func (r *Run) identify() error {
	for _, s := range r.Steps {
		for _, l := range s.Lines {
			product, lab := l.Get("product"), l.Get("lab")
			if product == "" || lab == "" {
				continue
			}
			if r.Product == "" {
				r.Product, r.Lab = product, lab
			}
			otherLab := product != r.Product || lab != r.Lab
			if r.Record == nil && otherLab {
				return fmt.Errorf("read the run in %s: %s:%d belongs to %s/%s, but earlier lines belong to %s/%s", r.Dir, l.File, l.Number, product, lab, r.Product, r.Lab)
			}
		}
	}
	if r.Product == "" {
		return fmt.Errorf("read the run in %s: cannot identify the lab: no line has product= and lab=", r.Dir)
	}
	return nil
}

// Step returns a step's log and whether the log exists.
func (r *Run) Step(name string) (StepLog, bool) {
	for _, s := range r.Steps {
		if s.Name == name {
			return s, true
		}
	}
	return StepLog{}, false
}

// Wrote reports whether the step wrote any structured line.
func (s StepLog) Wrote() bool { return slices.ContainsFunc(s.Lines, LogLine.Own) }
