package evidence

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
)

// A log that differs from the recorded digests is detected, line by line.
func TestAltered(t *testing.T) {
	t.Parallel()
	const log = "[setup] product=rabbitmq lab=basic status=prepared\n[setup] product=rabbitmq lab=basic status=seeded\n"
	for _, c := range []struct{ name, now, want string }{
		{"untouched", log, ""},
		{"changed", strings.Replace(log, "seeded", "done", 1), "setup.out.txt:2 was changed after the run"},
		{"added", log + "more\n", "setup.out.txt:3 was added after the run"},
		{"cut", log[:strings.Index(log, "\n")+1], "setup.out.txt lacks lines that the runner saw"},
		{"emptied", "", "setup.out.txt:1 was changed after the run"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "a [b]") // would break a glob
			if err := os.Mkdir(dir, 0o755); err != nil {
				t.Fatal(err)
			}
			replay := Replay{Schema: RecordSchema}
			for i, text := range strings.Split(strings.TrimSuffix(log, "\n"), "\n") {
				sum := sha256.Sum256([]byte(text))
				replay.Moments = append(replay.Moments, Moment{Kind: "line", File: "setup.out.txt", Line: i + 1, SHA256: hex.EncodeToString(sum[:])})
			}
			for name, v := range map[string]any{ReplayFile: replay, RecordFile: Record{Schema: RecordSchema, Complete: true, Product: "rabbitmq", Lab: "basic"}} {
				b, err := json.Marshal(v)
				if err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(filepath.Join(dir, name), b, 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.WriteFile(filepath.Join(dir, "setup.out.txt"), []byte(c.now), 0o644); err != nil {
				t.Fatal(err)
			}
			run, err := LoadRun(dir, false)
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Join(run.Altered, "; "); got != c.want {
				t.Errorf("Altered = %q, want %q", got, c.want)
			}
		})
	}
}

// A run is judged by its recorded files, not by the current catalogue.
func TestRecordedLab(t *testing.T) {
	t.Parallel()
	c := scenario.NewCatalogue(labs.Files(), fstest.MapFS{"rabbitmq/consumer-crash.yaml": {Data: []byte("x: {exit: consumer-run1, want: 137}")}}, registry())
	l, err := c.Load("rabbitmq/consumer-crash")
	if err != nil {
		t.Fatal(err)
	}
	bodies := map[string]string{}
	for name, f := range l.Fixtures {
		bodies[name] = string(f.Body)
	}
	rec := Record{Product: l.Product, Lab: l.Name, Scenario: l.File, Expected: l.Expected, Fixtures: bodies}
	back, err := Recorded(&rec, registry())
	if err != nil || back.ID != l.ID || len(back.Fixtures) != len(l.Fixtures) || back.File != l.File {
		t.Errorf("Recorded = %+v, %v", back, err)
	}
	rec.Fixtures = map[string]string{"order-1001": "{"}
	if _, err := Recorded(&rec, registry()); err == nil || !strings.Contains(err.Error(), "the fixture order-1001 in run.json") {
		t.Errorf("a broken fixture: %v", err)
	}
	rec.Scenario.Text = ""
	if _, err := Recorded(&rec, registry()); err == nil || !strings.Contains(err.Error(), "run.json holds no scenario") {
		t.Errorf("no scenario: %v", err)
	}
}

func TestReadLineThatIsTooLong(t *testing.T) {
	t.Parallel()
	text := "[consumer] a=" + strings.Repeat("x", MaxLine)
	if l := ReadLine("s", "s.out.txt", 1, text); l.Own() || l.Text != text || l.Broken != nil {
		t.Error("an overlong line must be foreign and kept whole")
	}
}

func registry() *brokers.Registry {
	return brokers.NewRegistry(rabbitmq.Driver{}, kafka.Driver{}, rocketmq.Driver{}, pulsar.Driver{})
}
