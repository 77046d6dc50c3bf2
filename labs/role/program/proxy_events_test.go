package program

import (
	"bytes"
	"compress/gzip"
	"testing"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

// A message is identified by its number, regardless of the external producer's format.
func TestWhichMessage(t *testing.T) {
	t.Parallel()
	lab := &scenario.Lab{Scenario: scenario.Scenario{Messages: []string{"1", "2"}}, Fixtures: map[string]scenario.Fixture{}}
	for name, n := range map[string]string{"1": "4712", "2": "4713"} {
		lab.Fixtures[name] = scenario.Fixture{Name: name, Number: n, Body: []byte("task-" + n), Envelope: scenario.Envelope{MessageID: "task-" + n}}
	}
	c := &consumer{Role: &Role{Lab: lab}}
	var zipped bytes.Buffer
	w := gzip.NewWriter(&zipped)
	w.Write([]byte(`{"order": 4713}`)) //nolint:errcheck // writes to a buffer cannot fail
	w.Close()                          //nolint:errcheck // as above
	for _, about := range []struct {
		d    wire.Delivery
		want string
	}{
		{wire.Delivery{Body: []byte("task-4712")}, "task-4712"},
		{wire.Delivery{Body: []byte("\x00\x00\x00\x00\x01\x084713\x02")}, "task-4713"}, // Avro stores strings verbatim
		{wire.Delivery{Body: zipped.Bytes()}, "task-4713"},
		{wire.Delivery{Body: zipped.Bytes()[:12]}, ""},
		{wire.Delivery{ID: "task-4712"}, "task-4712"},
		{wire.Delivery{Body: []byte("task-47130")}, ""},
	} {
		if e, ours := c.identify(&about.d); e.MessageID != about.want || ours != (about.want != "") {
			t.Errorf("%q is %q, want %q", about.d.Body, e.MessageID, about.want)
		}
	}
}
