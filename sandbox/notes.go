package sandbox

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"github.com/mqlab/mqlab/observe/moment"
)

// notes tells the user about the sandbox.
type notes struct {
	print func(string)

	mu      sync.Mutex
	said    []string
	refused []string
}

func (n *notes) add(subject, text string) {
	const most = 100 // a program may write a new file for each message
	line := fmt.Sprintf("%-9s %s", subject, text)
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.print != nil && len(n.said) < most && !slices.Contains(n.said, line) {
		n.said = append(n.said, line)
		n.print(line)
	}
}

func (n *notes) refuse(place, advice string) {
	if filepath.IsAbs(place) {
		place = filepath.Join(filepath.Dir(place), moment.General(filepath.Base(place)))
	}
	n.add("refused", place+"; "+advice)
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Contains(n.refused, place) {
		n.refused = append(n.refused, place)
	}
}

// correctRefusal corrects the advice for a refused address on which the program now listens itself.
func (n *notes) correctRefusal(address string) {
	n.mu.Lock()
	wasRefused := slices.Contains(n.refused, address)
	n.mu.Unlock()
	if wasRefused {
		n.add("own port", address+" is the program's own, and was not open yet; it needs no flag")
	}
}

// Say adds a line for the user.
func (s *Sandbox) Say(subject, text string) { s.notes.add(subject, text) }

// Refused returns the addresses and the files that programs were kept from since the set-up, without telemetry and
// without those that the test ignores. The test has not seen the work that was meant for them.
func (s *Sandbox) Refused() []string {
	s.notes.mu.Lock()
	defer s.notes.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(slices.Values(s.notes.refused)), func(place string) bool {
		servedSince := s.Fence.Knows(place) || s.Fence.Serves(place) || s.Fence.Moved(place)
		return servedSince || s.Test.Exempts(place) || s.Test.Ignores(place)
	})
}

// MentionUnused tells the user about each --copy for which no client has asked.
func (s *Sandbox) MentionUnused() {
	for _, u := range s.network.Logins.Unused() {
		s.Say(string(u.Kind), fmt.Sprintf("--copy of %s%s is unused, because no login has named that server or that database", u.Server(), u.Path))
	}
}
