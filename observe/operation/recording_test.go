package operation

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the files testdata/*.golden")

// chunk is a line of a recording: > for the client's bytes or < for the server's, and a Go string.
type chunk struct {
	written bool
	data    []byte
}

// eachRecording runs a test for the connections in testdata, which were recorded from the clients that they are
// named after. The message's number is 4711.
func eachRecording(t *testing.T, test func(t *testing.T, golden string, chunks []chunk)) {
	for _, file := range must(filepath.Glob("testdata/*.txt")) {
		var chunks []chunk
		for line := range strings.Lines(string(must(os.ReadFile(file)))) {
			chunks = append(chunks, chunk{line[0] == '>', []byte(must(strconv.Unquote(strings.TrimSpace(line[1:]))))})
		}
		t.Run(filepath.Base(file), func(t *testing.T) { test(t, strings.TrimSuffix(file, "txt")+"golden", chunks) })
	}
}

// replay returns the operations of a recording and a summary. piece chooses how many bytes the next call gets.
func replay(chunks []chunk, piece func(left int) int) (all []Operation, summary string) {
	var conn Connection
	note := func(holds bool, text string) {
		if holds {
			summary += text
		}
	}
	for _, c := range chunks {
		seen, wasOpen, unchanged, plain := len(all), conn.InTransaction(), false, string(c.data)
		for data, n := c.data, 0; len(data) > 0; data = data[n:] {
			if n = piece(len(data)); c.written {
				all = append(all, conn.Write(data[:n])...)
			} else {
				a := conn.Read(data[:n])
				unchanged, plain = unchanged || a.Unchanged, plain+string(a.Plain)
			}
		}
		for _, o := range all[seen:] {
			summary += fmt.Sprintf("\n%s %q %q", []string{"change", "commit", "read", "upkeep"}[o.Effect], o.Name, o.Text)
			note(strings.Contains(strings.Join(o.Args, " "), "4711"), ", number")
			note(o.InTransaction, ", inside")
			note(o.Unchanged, ", empty")
		}
		note(unchanged, ", unchanged")
		note(!c.written && strings.Contains(plain, "order-4711"), ", number in the answer")
		note(conn.InTransaction() && !wasOpen, ", opens")
		note(!conn.InTransaction() && wasOpen, ", ends")
	}
	note(conn.outOfStep, "\nout of step")
	return all, strings.TrimSpace(summary) + "\n"
}

func unsplit(left int) int { return left }

func TestRecordings(t *testing.T) {
	eachRecording(t, func(t *testing.T, golden string, chunks []chunk) {
		_, got := replay(chunks, unsplit)
		if *update {
			must(0, os.WriteFile(golden, []byte(got), 0o644))
		}
		if diff := cmp.Diff(string(must(os.ReadFile(golden))), got); diff != "" {
			t.Error(diff)
		}
	})
}

func TestRecordingsMaySplitAnywhere(t *testing.T) {
	eachRecording(t, func(t *testing.T, _ string, chunks []chunk) {
		wantOps, want := replay(chunks, unsplit)
		random := rand.New(rand.NewPCG(1, 2))
		for most := 1; most < 100; most += 3 {
			ops, got := replay(chunks, func(left int) int { return 1 + random.IntN(min(left, most)) })
			if diff := cmp.Diff(want, got) + cmp.Diff(wantOps, ops); diff != "" {
				t.Fatalf("pieces of up to %d bytes:\n%s", most, diff)
			}
		}
	})
}

func TestGarbledRecordingsDoNotPanic(t *testing.T) {
	eachRecording(t, func(_ *testing.T, _ string, chunks []chunk) {
		random := rand.New(rand.NewPCG(1, 2))
		for range 200 {
			garbled := slices.Clone(chunks)
			for range 4 {
				c := &garbled[random.IntN(len(garbled))]
				c.data = bytes.Clone(c.data)
				c.data[random.IntN(len(c.data))] = []byte{0, 0xff, byte(random.Uint32())}[random.IntN(3)]
			}
			replay(garbled, func(left int) int { return 1 + random.IntN(left) })
		}
	})
}
