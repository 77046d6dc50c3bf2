package dotenv

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	got := Parse("\ufeffexport A = b c # note\r\n# X=1\nnonsense!\nB=p$w#1\r\nC=\"${A} \\\" #\"\nD='${A}\n'\nE= # empty")
	if want := []string{"A=b c", "B=p$w#1", `C=b c " #`, "D=${A}\n", "E="}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMentionsHasEveryReading(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile(".env", []byte("A=b c\n# URL=redis://:old@db\nB=\"${A}\"\nC='x #y'"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"A=b c", "# URL=redis://:old@db", "B=b c", "B=${A}", "C=x #y"} {
		if got := Mentions(); !slices.Contains(got, want) {
			t.Errorf("%q lacks %q", got, want)
		}
	}
}

func TestReferencesCannotFillTheMemory(t *testing.T) {
	variables := Parse("A=a\n" + strings.Repeat("A=${A}${A}\n", 24))
	if size := len(strings.Join(variables, "")); size > 2*mostExpanded {
		t.Errorf("the variables have %d bytes", size)
	}
}
