package native

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

// The reader sees data appended after EOF, including the writer's final output.
func TestGrowing(t *testing.T) {
	t.Parallel()
	w, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close() //nolint:errcheck // the folder is temporary
	write := func(s string) {
		if _, err := w.WriteString(s); err != nil {
			t.Fatal(err)
		}
	}
	f, err := os.Open(w.Name())
	if err != nil {
		t.Fatal(err)
	}
	asked := 0
	g := &growing{f, func() bool {
		asked++
		switch asked {
		case 1:
			write("one ")
		case 3: // the reader has been at the end
			write("two ")
		case 5:
			write("three")
		}
		return asked < 5
	}}
	b, err := io.ReadAll(g)
	if err != nil || string(b) != "one two three" {
		t.Errorf("%q, %v", b, err)
	}
	if err := g.Close(); err != nil {
		t.Error(err)
	}
}
