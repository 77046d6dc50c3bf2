package sourcelines

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/history"
)

// Unwrap drops the frames of repositories and clients in other files, so that each site begins in the handler. The handler
// is the innermost function that makes another step from another line.
func Unwrap(path moment.Line, sites []history.Site) []history.Site {
	unwrapped := slices.Clone(sites)
	for i, s := range sites {
		var others stack
		for _, o := range sites {
			if belongTogether(path[s.Moments[0]], path[o.Moments[0]]) {
				others = append(others, o.Frames...)
			}
		}
		handler := slices.IndexFunc(s.Frames, func(f moment.Frame) bool { return makesAnother(f, s.Frames, others) })
		if handler > 0 && s.Frames[handler].File != s.Frames[0].File {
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

func makesAnother(f moment.Frame, own, others stack) bool {
	return f.Line > 0 && slices.ContainsFunc(others, func(o moment.Frame) bool {
		isOwn := slices.ContainsFunc(own, func(mine moment.Frame) bool { return mine.String() == o.String() })
		return o.File == f.File && o.Function == f.Function && !isOwn
	})
}
