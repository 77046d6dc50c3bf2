package dotenv

import (
	"os"
	"slices"
	"testing"
)

func TestRead(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string][]string{
		"\ufeffexport A = b c # note\r\n# X=1\rB=p$w#1$$": {"A=b c", "B=p$w#1$$"},
		"\xff\xfeA\x00=\x00b\x00":                         {"A=b"},
		"A=b\nC=\"${A} \\\" #\"\nD='${A}\n'\nE=":          {"A=b", `C=b " #`, "D=${A}\n", "E="},
		"A=${MQLAB_UNSET:-b}${MQLAB_UNSET}":               {"A=b"},
		"A=b\nsource other.env\nB=c\nnonsense!\nC=${B}":   {"A=b", "B=c", "C=c"},
	} {
		if err := os.WriteFile(".env", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := Read(); !slices.Equal(got, want) {
			t.Errorf("%q gives %q, want %q", text, got, want)
		}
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
