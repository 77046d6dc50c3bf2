package testcmd

import (
	"errors"
	"strings"
	"testing"
)

func TestWordsOnAMac(t *testing.T) {
	t.Parallel()
	why := errors.New("tracing needs Linux")
	args := []string{"test", "--message", "'a {n}'", "--", "python3", "consumer.py"}
	for text, wants := range map[string][]string{
		untracedWarning(why, "", args, 2): {
			"cannot see the program's writes", "\n  mqlab test --message 'a {n}' --compose SERVICE\n",
			"\n  mqlab test --message 'a {n}' --image IMAGE -- python3 consumer.py",
		},
		untracedWarning(why, "mqlab.yaml", args[:1], 2): {"in mqlab.yaml, replace command with compose: SERVICE"},
	} {
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("the text lacks %q:\n%s", want, text)
			}
		}
	}
}
