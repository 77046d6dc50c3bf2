package history

import (
	"fmt"
)

// This file makes the errors that leave a test without a verdict.

// Obstaclef returns a Obstacle.
func Obstaclef(format string, args ...any) error {
	return Obstacle{Err: fmt.Errorf(format, args...)}
}
