package moment

import "testing"

func TestRequestInPiecesIsOneStep(t *testing.T) {
	var n Namer
	var steps Line
	for _, piece := range [][2]string{{"*3\r\n$3\r\nSET\r\n$1\r\na\r\n$4\r\n", "SET a"}, {"long", "long"}, {"\r\n", ""}} {
		if m, _ := n.Describe(Moment{Verb: Send, Text: piece[1]}, []byte(piece[0])); m.TakesEffect() {
			steps = append(steps, m)
		}
	}
	if len(steps) != 1 || steps[0].Label() != "SET a" || steps[0].Unit != 1 {
		t.Errorf("the steps are %v", steps)
	}
}
