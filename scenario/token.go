package scenario

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/gate"
)

var unsafeInToken = regexp.MustCompile(`[^A-Za-z0-9_.-]`)

// Token identifies an arrival in the log: STEP-PID-CHECKPOINT-MESSAGE-N. The role and the runner
// compute the same token, so the runner can wait for the line.
func Token(step string, pid int, a gate.Arrival) string {
	message := unsafeInToken.ReplaceAllString(a.Message, "_")
	if message == "" {
		message = "none"
	}
	return fmt.Sprintf("%s-%d-%s-%s-%d", step, pid, a.Checkpoint, message, a.N)
}

var plainWord = regexp.MustCompile(`[a-z0-9]+`)

// Kebab turns a text into the name of a lab.
func Kebab(text string) string {
	return cmp.Or(strings.Join(plainWord.FindAllString(strings.ToLower(text), -1), "-"), "queue")
}
