package scenario

import (
	"os"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/labs"
)

func testDrivers() []brokers.Driver {
	return []brokers.Driver{rabbitmq.Driver{}, kafka.Driver{}, rocketmq.Driver{}, pulsar.Driver{}}
}

func testRegistry() *brokers.Registry { return brokers.NewRegistry(testDrivers()...) }

// labOf loads a scenario text as a user's lab.
func labOf(t *testing.T, text string) *Lab {
	t.Helper()
	l, err := loadText(t, text)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func loadText(t *testing.T, text string) (*Lab, error) {
	t.Helper()
	c := catalogueOf(t, map[string]string{"labs/rabbitmq/decoy.yaml": text, "expected/rabbitmq/decoy.yaml": "x: {exit: consumer, want: 0}\n"})
	return c.Load("rabbitmq/decoy")
}

// catalogueOf is a user's own folder with these files.
func catalogueOf(t *testing.T, files map[string]string) *Catalogue {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	c, err := NewCatalogue(labs.Files(), os.DirFS("../expected"), testRegistry()).In(dir)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func glob(t testing.TB, dir, pattern string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// RocketMQ's client library starts a goroutine when its package is initialised.
func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }
