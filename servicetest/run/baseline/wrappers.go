package baseline

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Unwrap drops the frames of repositories and clients in other files, so that each site begins in the handler. The handler
// is the innermost function that makes another step from another line.
func Unwrap(path moment.Line, sites []history.Site) []history.Site {
	unwrapped := slices.Clone(sites)
	for i, s := range sites {
		handler := len(s.Frames)
		for _, o := range sites {
			if belongTogether(path[s.Moments[0]], path[o.Moments[0]]) {
				handler = min(handler, parting(s.Frames, o.Frames))
			}
		}
		if handler < len(s.Frames) && s.Frames[handler].File != s.Frames[0].File {
			unwrapped[i].Frames = s.Frames[handler:]
		}
	}
	return unwrapped
}

// belongTogether reports whether another step can show the handler of a step. An ack cannot, because it often comes from
// the loop that calls the handler.
func belongTogether(step, other moment.Moment) bool {
	return other.Works() && step.Handler == other.Handler && step.Relayed == other.Relayed
}

// parting returns the index of the frame in which a stack parts from another, or the stack's length.
func parting(own, other stack) int {
	for i, f := range own {
		for j, o := range other {
			sameFunction := f.File == o.File && f.Function == o.Function && f.Line > 0
			if sameFunction && f.Line != o.Line && sameCaller(own[i+1:], other[j+1:]) {
				return i
			}
		}
	}
	return len(own)
}

// sameCaller tells functions without names apart. A stack may have been cut before the caller.
func sameCaller(a, b stack) bool { return len(a) == 0 || len(b) == 0 || a[0].String() == b[0].String() }
