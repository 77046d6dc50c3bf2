package scenario

// The exit codes of a role. Package gate defines two more.
const (
	ExitDone   = 0
	ExitFailed = 1
	// ExitUsage means that the command line was invalid.
	ExitUsage = 64
	// ExitConnectionLost means that the broker went away, closed the connection or did not answer.
	ExitConnectionLost = 75
	// ExitRefused means that the broker rejected a request.
	ExitRefused = 76
)

// EnvBroker passes the broker's address to a role. The address may contain a password, so it must
// not appear on a command line.
const EnvBroker = "MQLAB_BROKER_URL"

// EnvRun marks a tested program and its descendants with RUN/STEP.
const EnvRun = "MQLAB_RUN"
