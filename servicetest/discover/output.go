package discover

import (
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/observe/launch"
)

// sharedTail is the output of a program that is still running.
type sharedTail struct {
	mu   sync.Mutex
	tail launch.Tail
}

func (s *sharedTail) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.tail.Write(b)
}

func (s *sharedTail) copy() launch.Tail {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.tail)
}

// noteSlowStart shows the error of a program that may retry until the timeout.
func (p Program) noteSlowStart(q quest, output launch.Tail) {
	trace := output.Trace()
	if trace == "" || p.Console == nil {
		return
	}
	p.Console.Note("still waiting until the program has %s; its latest error:", q.goal)
	for line := range strings.SplitSeq(trace, "\n") {
		p.Console.Note("  %s", line)
	}
}

func lastWords(output launch.Tail) (words string) {
	const lines = 5
	last := output.Lines(lines)
	if last != "" {
		words = "; its last lines:\n" + last
	}
	switch trace := output.Trace(); {
	case strings.Contains(last, trace):
		return words
	case strings.Contains(trace, strings.SplitAfter(last, "\n")[0]): // the last lines are only the end of the error
		return "; its error in full:\n" + trace
	default:
		return words + "\nits error in full:\n" + trace
	}
}
