package dotenv

import (
	"slices"
	"testing"
)

func TestParse(t *testing.T) {
	got := Parse("\ufeffexport A = b c # note\r\n# X=1\nnonsense!\nB=p$w#1\r\nC=\"${A} \\\" #\"\nD='${A}\n'\nE= # empty")
	if want := []string{"A=b c", "B=p$w#1", `C=b c " #`, "D=${A}\n", "E="}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
