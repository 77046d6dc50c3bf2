package brokers

import "context"

// Sifter is a driver that can look through the messages that wait for a destination's consumers, and
// remove some of them.
type Sifter interface {
	// Sift passes each waiting message to choose. No consumer may be connected. A missing queue is empty.
	Sift(ctx context.Context, at Address, d Destination, choose func(Message) Choice) (Sifted, error)
}

// Choice says what Sift does with a message.
type Choice int

// The choices for a message.
const (
	Keep Choice = iota
	KeepRest
	Remove
)

// Sifted is the result of Sift.
type Sifted struct {
	Waiting int64 // before any removal
	// Blocked counts the messages that could not be removed. An offset cannot pass a message that is to stay.
	Blocked int
}

// Advance applies a choice to the message at an offset of a partition.
func (s *Sifted) Advance(c *SiftCursor, offset int64, choice Choice) {
	switch {
	case choice != Remove:
		c.held = true
	case c.held:
		s.Blocked++
	default:
		c.Commit = offset + 1
	}
}

// SiftCursor is a group's position in a partition during Sift.
type SiftCursor struct {
	Commit int64 // the offset to commit, or 0 if the group stays where it is
	held   bool
}
