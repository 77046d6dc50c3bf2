package history

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// Site is a place in the user's code from which some moments of a message's path come. The judge reads no site.
type Site struct {
	Moments []int          `json:"moments"` // positions in Profile.One
	Frames  []moment.Frame `json:"frames"`  // innermost first
}

// Telling returns the index of the first frame of a stack that is not a wrapper, through which other sites write too.
func Telling(sites []Site, frames []moment.Frame) (index int) {
	for _, s := range sites {
		for i := range min(len(frames), len(s.Frames)) {
			if s.Frames[i].String() != frames[i].String() {
				index = max(index, i)
				break
			}
		}
	}
	return index
}

// FramesAt returns the frames of a position in Profile.One, or nil.
func (h *History) FramesAt(position int) []moment.Frame {
	for _, s := range h.Sites {
		if slices.Contains(s.Moments, position) {
			return s.Frames
		}
	}
	return nil
}
