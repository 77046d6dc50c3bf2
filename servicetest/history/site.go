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

// OfFirstMessage returns the history with the path of the first message in the place of the usual one.
func (h *History) OfFirstMessage() *History {
	first := *h
	first.Profile.One, first.Sites = h.Profile.First, h.FirstSites
	return &first
}

// AsMetBy returns the history with the path at which a trial's fault was aimed. The index may be -1.
func (h *History) AsMetBy(trial int) *History {
	if trial >= 0 && h.Trials[trial].Fault.First && h.Profile.First != nil {
		return h.OfFirstMessage()
	}
	return h
}

// LineAt returns the source line of a position in Profile.One, or "".
func (h *History) LineAt(position int) string {
	frames := h.FramesAt(position)
	if len(frames) == 0 {
		return ""
	}
	return frames[min(Telling(h.Sites, frames), len(frames)-1)].String()
}
