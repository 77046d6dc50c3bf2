//go:build linux && (amd64 || arm64)

package servicetest

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

var record = flag.Bool("record", false, "run the recorded programs, and save their histories")

var recordings = filepath.Join("testdata", "recordings")

// expectRecorded is expect for a test that only examines the history. It judges the history that the same test has saved,
// and runs the program only with MQLAB_TEST=full or -record. A history of schema 1 is that of a program which the
// engine gets wrong, so its real run fails.
func expectRecorded(t *testing.T, test *Test, verdict assert.Outcome) *judged {
	t.Helper()
	path := filepath.Join(recordings, scenario.Kebab(t.Name())+".zst")
	if full || *record {
		r := expect(t, test, verdict)
		if *record {
			saveHistory(t, path, r.History)
		}
		return r
	}
	packed, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v; run this test with -record", err)
	}
	unpacker := need(zstd.NewReader(nil))(t)
	defer unpacker.Close()
	h := need(migrate.ParseHistory(need(unpacker.DecodeAll(packed, nil))(t)))(t)
	return judgeResult(t, &Result{History: h}).expect(t, verdict)
}

// saveHistory leaves out the paths of this machine.
func saveHistory(t *testing.T, path string, h *history.History) {
	t.Helper()
	var text bytes.Buffer
	succeed(t, h.JSON(&text))
	plain := strings.NewReplacer(need(os.Getwd())(t), "/case", os.Args[0], "/program").Replace(text.String())
	plain = regexp.MustCompile(regexp.QuoteMeta(os.TempDir())+`/Test[\w-]*`).ReplaceAllString(plain, "/temporary")
	packer := need(zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression)))(t)
	succeed(t, os.WriteFile(path, packer.EncodeAll([]byte(plain), nil), 0o644))
}
