package labs

import (
	"fmt"
	"regexp"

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
