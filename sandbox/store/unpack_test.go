package store

import (
	"archive/zip"
	"compress/gzip"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func gzipped(t *testing.T, text string) string {
	t.Helper()
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	_, err := io.WriteString(w, text)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func zipped(t *testing.T, name, text string) string {
	t.Helper()
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	if err := errors.Join(w.AddFS(fstest.MapFS{name: {Data: []byte(text)}}), w.Close()); err != nil {
		t.Fatal(err)
	}
	return packed.String()
}

func TestUnpack(t *testing.T) {
	whole := gzipped(t, "one\n")
	torn := whole + whole[:len(whole)/2]
	for name, c := range map[string]struct {
		content string
		want    member
	}{
		"plain text":     {"one\n", member{"f", "one\n"}},
		"appended twice": {whole + gzipped(t, "two\n"), member{"f", "one\ntwo\n"}},
		"zip":            {zipped(t, "a.csv", "one\n"), member{"f/a.csv", "one\n"}},
		"damaged":        {torn, member{"f", torn}},
	} {
		if got, err := unpack("f", c.content, 100); err != nil || !slices.Equal(got, []member{c.want}) {
			t.Errorf("%s: got %q and %v", name, got, err)
		}
	}
}

func TestUnpackStopsAtTheLimit(t *testing.T) {
	large := strings.Repeat("0", 101)
	for _, content := range []string{gzipped(t, large), zipped(t, "a", large)} {
		if _, err := unpack("f", content, 100); !errors.Is(err, errTooMany) {
			t.Errorf("the error is %v", err)
		}
	}
}
