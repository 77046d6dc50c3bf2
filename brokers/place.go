package brokers

import (
	"context"
	"fmt"
	"math"
	"slices"
)

// Place is the retry or dead-letter queue or topic of a destination.
type Place struct {
	Queue string `json:"queue,omitempty" jsonschema:"the queue's name; default: the destination's name plus -retry or -dlq"`
	Topic string `json:"topic,omitempty" jsonschema:"the topic's name; default: the destination's name plus -retry or -dlq"`

	Settings `json:"-"` // the product's own keys
}

// Waiting returns the retry destination, which d's own group reads.
func (d Destination) Waiting() Destination { return d.sibling(d.Retry, "-retry", d.Readers()) }

// Dead returns the dead-letter destination, which a separate group reads.
func (d Destination) Dead() Destination {
	dead := d.sibling(d.DLQ, "-dlq", d.Readers()+"-redrive")
	dead.Of = d.Readers()
	return dead
}

func (d Destination) sibling(p *Place, ending, readers string) Destination {
	at := Destination{Queue: p.Queue, Topic: p.Topic, Settings: p.Settings, Group: readers, Suffix: d.Suffix}
	switch {
	case at.Name() != "":
	case d.Queue != "":
		at.Queue = d.Queue + ending
	default:
		at.Topic = d.Topic + ending
	}
	return at
}

// Output returns the topic, if any, to which consumers forward each message in the same
// transaction as the offset commit.
func (d Destination) Output() (Destination, bool) {
	to := d.Settings[output]
	return Destination{Topic: to, Suffix: d.Suffix}, to != ""
}

// Parts returns d and its retry, dead-letter and output destinations.
func (d Destination) Parts() []Destination {
	parts := []Destination{d}
	if d.Retry != nil {
		parts = append(parts, d.Waiting())
	}
	if d.DLQ != nil {
		parts = append(parts, d.Dead())
	}
	if out, ok := d.Output(); ok {
		parts = append(parts, out)
	}
	return parts
}

// Attempts returns the number of attempts before a message is dead-lettered, or 0 for no limit.
func (d Destination) Attempts() int { return d.Int(maxAttempts) }

// Buries reports whether the broker or its client library, rather than the handler,
// counts attempts and dead-letters messages.
func (d Destination) Buries() bool { return d.DLQ != nil && d.DLQ.Settings[by] == byBroker }

// Buried reports whether d is a dead-letter destination filled by the broker or its client library.
func (d Destination) Buried() bool { return d.Settings[by] == byBroker }

const (
	maxAttempts = "max-attempts"
	output      = "output"
	by          = "by"
	byBroker    = "broker"
)

// MaxAttempts returns the key destination.max-attempts.
func MaxAttempts() Key {
	return Key{Name: "destination." + maxAttempts, Kind: Number, Min: 1, Max: math.MaxInt16, Doc: "number of attempts before a message goes to the dlq"}
}

// OutputTopic returns the key destination.output, for products whose transactions span
// topics and offsets.
func OutputTopic() Key {
	return Key{Name: "destination." + output, Kind: Name, Doc: "topic to which consumers forward each message, in the same transaction as the offset commit; read by the read-output role"}
}

// DeadBy returns the key destination.dlq.by, for products with built-in dead-lettering.
// The text how names the mechanism.
func DeadBy(how string) Key {
	return Key{Name: "destination.dlq." + by, Kind: Word, Words: []string{"role", byBroker}, Default: "role",
		Doc: "who dead-letters a message: the consumer, which passes checkpoints while doing so, or " + how}
}

// FigureLeft names State.Left, the metric that every broker has.
const FigureLeft = "left"

// Additional metrics of a destination with Retry or DLQ.
const (
	FigureRetry = "retry" // messages awaiting a retry
	FigureDead  = "dead"  // unconsumed dead letters
)

// FiguresOf lists the metrics that Look returns for d.
func FiguresOf(dr Driver, d Destination) []string {
	names := append(slices.Clone(dr.Figures()), FigureLeft)
	if d.Retry != nil {
		names = append(names, FigureRetry)
	}
	if d.DLQ != nil {
		names = append(names, FigureDead)
	}
	return names
}

// Look returns the combined state of d and its retry and dead-letter destinations. Left
// includes pending retries but not dead letters. Look reads the retry destination before
// d, so a message moving back to d is never missed.
func Look(ctx context.Context, i Inspector, d Destination) (State, error) {
	var waiting, dead State
	var err error
	if d.Retry != nil {
		if waiting, err = i.State(ctx, d.Waiting()); err != nil {
			return State{}, fmt.Errorf("inspect pending retries: %w", err)
		}
	}
	s, err := i.State(ctx, d)
	if err != nil {
		return State{}, err
	}
	if waiting.Left > 0 {
		again, err := i.State(ctx, d.Waiting())
		if err != nil {
			return State{}, fmt.Errorf("inspect pending retries again: %w", err)
		}
		if again.Left < waiting.Left { // a message that moved back meanwhile may be counted twice
			return Look(ctx, i, d)
		}
		s.Took += again.Took
	}
	if d.Retry != nil {
		s.Left += waiting.Left
		s.Figures[FigureRetry] = &waiting.Left
	}
	if d.DLQ != nil {
		if dead, err = i.State(ctx, d.Dead()); err != nil {
			return State{}, fmt.Errorf("inspect dead letters: %w", err)
		}
		s.Idle = s.Idle && dead.Idle
		s.Figures[FigureDead] = &dead.Left
	}
	s.Took += waiting.Took + dead.Took
	return s, nil
}
