// Package obstacle makes the errors that leave a test without a verdict.
package obstacle

import (
	"fmt"

	"github.com/mqlab/mqlab/labs/history"
)

// Errorf returns a history.Obstacle.
func Errorf(format string, args ...any) error {
	return history.Obstacle{Err: fmt.Errorf(format, args...)}
}
