package process

import "os/exec"

// StartCoarse is the same as Start.
//
// Deprecated: Use Start.
func StartCoarse(c *exec.Cmd) (wait func() error, err error) { return Start(c) }
