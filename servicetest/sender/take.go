package sender

import (
	"time"

	"github.com/mqlab/mqlab/observe/operation"
)

// take is a run of a command that has only talked to Redis. It never changes.
type take struct {
	conversation
	server     string // as the command names it
	target     string // as the tracer does
	idleBefore int    // counts the connections that precede that of the conversation
	began      time.Time
	lasted     time.Duration
	files      files
	given      []string // the UUIDs that the command has found in its words or its files, and so has not generated
}

// conversation holds the requests on a connection, and an answer for each.
type conversation struct {
	requests, answers []string
	values            values // in the requests
}

// requestPatterns returns the requests without their values.
func (c conversation) requestPatterns() (patterns []string) {
	for _, request := range c.requests {
		patterns = append(patterns, c.values.pattern(request))
	}
	return patterns
}

// answerPatterns returns the answers without the values that they echo. Of an answer that holds no data, only the type counts.
func (c conversation) answerPatterns() (patterns []string) {
	for i, answer := range c.answers {
		if operation.AsksAboutRedis([]byte(c.requests[i])) {
			answer = answer[:1]
		}
		patterns = append(patterns, c.values.pattern(answer))
	}
	return patterns
}
