package main

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/diff"
)

var update = flag.Bool("update", false, "accept what the recordings print now")

// TestRecordings judges the recorded runs of real programs again.
func TestRecordings(t *testing.T) {
	t.Parallel()
	testdata := os.DirFS("testdata")
	cases, err := load(testdata)
	if err == nil {
		cases, err = recorded(testdata, cases)
	}
	if err != nil {
		t.Fatal(err)
	}
	if files, _ := fs.Glob(testdata, recordingsFolder+"/*.zst"); len(files) != len(cases) {
		t.Errorf("there are %d recordings, and %s lists %d cases that exist", len(files), faultsFile, len(cases))
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			checkRecording(t, c)
		})
	}
}

var machinePath = regexp.MustCompile(`"/(home|root|work|Users)/[^"]*`)

func checkRecording(t *testing.T, c testCase) {
	t.Helper()
	text, err := readRecording("testdata", c.name)
	if err != nil {
		t.Fatal(err)
	}
	if path := machinePath.Find(text); path != nil {
		t.Errorf("the recording has the path %s", path)
	}
	said, printed, err := judgeAgain(text)
	if err != nil {
		t.Fatal(err)
	}
	if status, remark := compare(c, said); status.fails() {
		t.Errorf("%s: mqlab says %s; %s", status, said, remark)
	}
	checkStatements(t, text)
	page := recordingPath("testdata", c.name, ".txt")
	if *update {
		err = os.WriteFile(page, printed, 0o644)
	}
	want, unread := os.ReadFile(page)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	if changes := diff.Diff(page, want, "now", printed); changes != nil {
		t.Errorf("the report has changed; -update accepts that\n%s", changes)
	}
}

func TestRecordingsStaySmall(t *testing.T) {
	t.Parallel()
	files, err := os.ReadDir(filepath.Join("testdata", recordingsFolder))
	if err != nil {
		t.Fatal(err)
	}
	var size int64
	for _, file := range files {
		info, err := file.Info()
		if err != nil {
			t.Fatal(err)
		}
		size += info.Size()
	}
	if size > 5e6 {
		t.Errorf("the recordings have %d bytes; record fewer faults", size)
	}
}

// readRecording returns the text of a case's recording.
func readRecording(testdata, name string) ([]byte, error) {
	packed, err := os.ReadFile(recordingPath(testdata, name, ".zst"))
	if err != nil {
		return nil, err
	}
	unpacker, err := zstd.NewReader(nil)
	if err != nil {
		return nil, err
	}
	defer unpacker.Close()
	return unpacker.DecodeAll(packed, nil)
}
