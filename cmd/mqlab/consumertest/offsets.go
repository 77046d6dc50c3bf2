package consumertest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/labs"
)

// These methods draw conclusions from the offset at which an instance has gone on after a fault.

// blameRepeats charges a fault with the duplicates of earlier messages that came again after it.
func (s *session) blameRepeats(t *trial, before map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range slices.Sorted(maps.Keys(before)) {
		m := s.messages[n]
		cameAgain := s.habits.offsets && m.trial != t && m.deliveredIn == t
		if added := s.seen.times[n] - before[n]; cameAgain && added > 0 {
			m.repeats, t.repeated = m.repeats+added, append(t.repeated, m)
		}
	}
	if i := len(s.trials) - 2; t.repeated != nil && i > 0 {
		t.needs = injections(s.trials[i:])
	}
}

// reviewPassedOver looks at the messages of a trial that the next instance has not fetched.
func (s *session) reviewPassedOver(t *trial) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range t.messages {
		switch {
		case m.ending != passedOver:
		case s.Protocol.Offsets.Overshot.Load():
			// An offset beyond the end of a quiet topic may later cause a reset that hides the loss.
			m.overshot = m.suspect
		case m.deliveries > 0 && s.seen.times[m.Number] > 0:
			s.habits.ownOffsets = true
		}
	}
}

// doubtOffsets denies the verdict SAFE if a fault that the program's offsets call for was impossible.
func (s *session) doubtOffsets() {
	h := &s.habits
	if h.silent && !h.ownOffsets {
		reason := fmt.Sprintf("the program committed nothing within %s; raise --timeout to twice its commit interval, or let it commit sooner", s.firstCommitWait())
		s.omit(labs.Injection{Name: "crashes at commits"}, reason).finding.Required = true
	}
	if h.ownOffsets && h.fromLatest {
		reason := "the first instance began at the latest offset, so such a crash may lose messages; set auto.offset.reset=earliest"
		s.omit(labs.Injection{Name: "crashes before the first stored offset"}, reason).finding.Required = true
	}
}
