package sandbox

import (
	"strings"
	"testing"
)

func TestARefusalOfTheProgramsOwnPortIsCorrected(t *testing.T) {
	t.Parallel()
	var said []string
	n := notes{print: func(line string) { said = append(said, line) }}
	n.refuse("localhost:6004", "add --mock localhost:6004")
	n.correctRefusal("localhost:7001")
	n.correctRefusal("localhost:6004")
	if len(said) != 2 || !strings.Contains(said[1], "localhost:6004 is the program's own") {
		t.Errorf("the notes are %q", said)
	}
}
