package scenario

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Jobs reports whether the tested program takes its messages from a server that has no proxy.
func (sc *Scenario) Jobs() bool {
	t := sc.Test
	return t != nil && sc.Send != "" && sc.Destination.Name()+t.Request == "" && len(t.Servers)+len(t.Reach) > 0
}

// PrivateQueueAdvice is the next step for a job queue that lies outside the sandbox.
const PrivateQueueAdvice = "replace that --reach with a private server, such as --server redis or --server 'PORT: COMMAND'"

// CheckQueue refuses a job queue that can only be on a server of --reach. This is no part of a lab's check, because the
// saved runs of such tests must still open.
func (sc *Scenario) CheckQueue() error {
	if sc.Jobs() && len(sc.Test.Servers) == 0 {
		return errors.New("a job queue cannot be on a server of --reach, where the worker would take real jobs; " + PrivateQueueAdvice)
	}
	return nil
}

func (c *checker) jobs(t *Test) {
	for i, text := range t.Reach {
		at := fmt.Sprintf("$.test.reach[%d]", i)
		host, port, _ := net.SplitHostPort(text) // both are empty after an error
		number, err := strconv.ParseUint(port, 10, 16)
		isAddress := host != "" && !strings.ContainsAny(host, " /@") && err == nil && number > 0
		isSocket := strings.HasPrefix(text, "/") || strings.HasPrefix(text, "@")
		c.refuse(!isAddress && !isSocket && !variable.MatchString(text),
			at, "reach: expected HOST:PORT, such as localhost:5432, or the path of a Unix socket, not %q", text)
	}
}
