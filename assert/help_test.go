package assert

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

var update = flag.Bool("update", false, "write the golden reports")

// read decodes an expected file for a lab.
func read(l *scenario.Lab, text string) (*Expected, error) {
	c := *l
	c.Expected = source.File{Path: "x.yaml", Text: text}
	return Read(&c, c.Vocabulary(rabbitmq.Driver{}))
}

func catalogue() *scenario.Catalogue {
	return scenario.NewCatalogue(labs.Files(), expected.Files(), registry())
}

func loadLab(t testing.TB, id string) *scenario.Lab {
	t.Helper()
	l, err := catalogue().Load(id)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func loadRun(t testing.TB, dir string) *evidence.Run {
	t.Helper()
	run, err := evidence.LoadRun(dir, true)
	if err != nil {
		t.Fatal(err)
	}
	return run
}

// expectedOf reads a run's recorded lab files, or the catalogue's files if there is no record.
func expectedOf(t testing.TB, run *evidence.Run) *Expected {
	t.Helper()
	l := loadLab(t, run.Product+"/"+run.Lab)
	if run.Record != nil {
		recorded, err := evidence.Recorded(run.Record, registry())
		if err != nil {
			t.Fatal(err)
		}
		recorded.Fixtures = l.Fixtures
		l = recorded
	}
	e, err := Read(l, l.Vocabulary(rabbitmq.Driver{}))
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// claim decodes an assertion for a run's lab.
func claim(t testing.TB, run *evidence.Run, text string) *Expected {
	t.Helper()
	got, err := read(expectedOf(t, run).lab, text)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func textOf(t testing.TB, r *Report) string {
	t.Helper()
	var b bytes.Buffer
	if err := r.Text(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// golden compares with a golden file, or rewrites the file under -update.
func golden(t *testing.T, file, got string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", file, diff)
	}
}

// copyRun is a copy of a recorded run that a test may spoil.
func copyRun(t testing.TB, name string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), name)
	if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", name))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// edit changes the record of a copied run.
func edit(t testing.TB, dir string, change func(*evidence.Record)) {
	t.Helper()
	r := loadRun(t, dir).Record
	change(r)
	b, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	// brokers.Address marshals as text; a missing address stays missing.
	b = bytes.Replace(b, []byte(`"address":"(no address)"`), []byte(`"adopted":false`), 1)
	if err := os.WriteFile(filepath.Join(dir, evidence.RecordFile), b, 0o644); err != nil {
		t.Fatal(err)
	}
}

// step finds a step in the record.
func step(t testing.TB, r *evidence.Record, name string) *evidence.StepRecord {
	t.Helper()
	for i := range r.Steps {
		if r.Steps[i].Name == name {
			return &r.Steps[i]
		}
	}
	t.Fatalf("the record has no step %s", name)
	return nil
}

// rewrite changes a file of a copied run.
func rewrite(t testing.TB, dir, file string, change func(string) string) {
	t.Helper()
	path := filepath.Join(dir, file)
	b, err := os.ReadFile(path)
	if err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(change(string(b))), 0o644); err != nil {
		t.Fatal(err)
	}
}

func remove(t testing.TB, dir, file string) {
	t.Helper()
	if err := os.Remove(filepath.Join(dir, file)); err != nil {
		t.Fatal(err)
	}
}

// without drops the lines that hold a text.
func without(text string) func(string) string {
	return func(s string) string {
		var out []string
		for _, l := range strings.Split(s, "\n") {
			if !strings.Contains(l, text) {
				out = append(out, l)
			}
		}
		return strings.Join(out, "\n")
	}
}

func reasons(r *Report) string { return strings.Join(r.Spoiled, "\n") }

func registry() *brokers.Registry {
	return brokers.NewRegistry(rabbitmq.Driver{}, kafka.Driver{}, rocketmq.Driver{}, pulsar.Driver{})
}
