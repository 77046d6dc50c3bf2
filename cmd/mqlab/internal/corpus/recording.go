package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/klauspost/compress/zstd"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/servicetest"
	"github.com/mqlab/mqlab/servicetest/history"
)

const (
	recordingsFolder = "recordings"
	// faultsFile lists the recorded cases, each with its values of --only.
	faultsFile = recordingsFolder + "/faults.yaml"
	runsFile   = "recording.json" // in the folder of a case that has run
	pageWidth  = 120
)

// recording is the evidence of a test.
type recording struct {
	History json.RawMessage
	Runs    json.RawMessage // what each run has changed, before any mask
}

// recorded returns those of the cases that have a recording, each with its faults.
func recorded(testdata fs.FS, cases []testCase) (found []testCase, _ error) {
	var faults map[string][]string
	if err := readYAML(testdata, faultsFile, &faults); err != nil {
		return nil, err
	}
	for _, c := range cases {
		c.only = faults[c.name]
		if c.only != nil {
			found = append(found, c)
		}
	}
	return found, nil
}

func recordingPath(testdata, name, extension string) string {
	return filepath.Join(testdata, recordingsFolder, name+extension)
}

// record saves the recording of a case that has run in a folder, and returns what judging it again gives. That must be
// what mqlab has said.
func (r runner) record(c testCase, dir string, live result) (result, error) {
	text, err := collect(dir)
	if err != nil {
		return result{}, err
	}
	text = []byte(withoutPaths(dir, r.testdata).Replace(string(text)))
	said, printed, err := judgeAgain(text)
	if err != nil {
		return result{}, err
	}
	if got, want := fmt.Sprint(said.failures, said.defects), fmt.Sprint(live.failures, live.defects); got != want {
		return result{}, fmt.Errorf("the recording gives %s, but mqlab has said %s", got, want)
	}
	packer, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	if err != nil {
		return result{}, err
	}
	said.cost = live.cost
	return said, errors.Join(
		os.WriteFile(recordingPath(r.testdata, c.name, ".zst"), packer.EncodeAll(text, nil), 0o644),
		os.WriteFile(recordingPath(r.testdata, c.name, ".txt"), printed, 0o644))
}

// collect joins the files that mqlab has left in a folder.
func collect(dir string) (_ []byte, err error) {
	histories, _ := filepath.Glob(filepath.Join(dir, "runs", "*", "*", history.File)) // the pattern is valid
	if len(histories) != 1 {
		return nil, fmt.Errorf("record: the case has left %d histories", len(histories))
	}
	var r recording
	if r.History, err = os.ReadFile(histories[0]); err == nil {
		r.Runs, err = os.ReadFile(filepath.Join(dir, runsFile))
	}
	if err != nil {
		return nil, fmt.Errorf("record: %w", err)
	}
	return json.Marshal(r)
}

// withoutPaths replaces the folders of this machine.
func withoutPaths(dir, testdata string) *strings.Replacer {
	pairs := []string{dir, "/case", testdata, "/testdata"}
	if cache, err := os.UserCacheDir(); err == nil {
		pairs = append(pairs, cache, "/cache")
	}
	if home, err := os.UserHomeDir(); err == nil {
		pairs = append(pairs, home+"/", "/user/")
	}
	return strings.NewReplacer(pairs...)
}

// judgeAgain returns the result of a recording, and what --verbose prints.
func judgeAgain(text []byte) (_ result, printed []byte, _ error) {
	_, d, err := reportOf(text)
	if err != nil {
		return result{}, nil, err
	}
	var page bytes.Buffer
	for _, note := range d.Test.Notes {
		fmt.Fprintln(&page, note)
	}
	err = d.TableFor(&page, pageWidth)
	return resultOf(verdicts[d.Exit], d), page.Bytes(), err
}

// reportOf compares the runs of a recording by the present rules. The recorded faults stand for the whole test, so that
// only their evidence can rule out SAFE.
func reportOf(text []byte) (*history.History, *report.Document, error) {
	var r recording
	var saved history.History
	if err := json.Unmarshal(text, &r); err != nil {
		return nil, nil, fmt.Errorf("read the recording: %w", err)
	}
	if err := json.Unmarshal(r.History, &saved); err != nil {
		return nil, nil, fmt.Errorf("read the recorded history: %w", err)
	}
	h, err := servicetest.JudgeAgain(&saved, bytes.NewReader(r.Runs))
	if err != nil {
		return nil, nil, err
	}
	h.Setup.Choice.Only, h.Table = nil, nil
	test, err := testreport.Open(h, "runs")
	if err != nil {
		return nil, nil, err
	}
	return h, test.Document(test.Runs(), exit.CodeOf), nil
}
