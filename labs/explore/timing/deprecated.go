package timing

import "time"

// Released names that the engine no longer uses.
const (
	// Deprecated: use Reaction.
	SignalWait = Reaction
	// Deprecated: use Reaction.
	LastCommands = Reaction
	// Deprecated: use Promptly.
	AnswerWait = Promptly
	// Deprecated: every program now gets the time to settle.
	PollsAfter = 300 * time.Millisecond
)
