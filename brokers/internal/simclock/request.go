package simclock

import (
	"fmt"
	"time"
)

// The request that advances the clock has a single parameter, and is answered with a Due in JSON.
const (
	Path  = "mqlab/clock" // below the root of an admin API
	Code  = 30000         // of the remoting protocol; no real broker uses it
	Param = "by"          // a duration; 0s only asks for the answer
)

// ParseSkip reads the value of Param.
func ParseSkip(value string) (time.Duration, error) {
	by, err := time.ParseDuration(value)
	if err != nil || by < 0 {
		return 0, fmt.Errorf("advance the clock by %q: want a duration that is not negative", value)
	}
	return by, nil
}

// Due describes the delayed message that is due first.
type Due struct {
	In    time.Duration `json:"in"`
	Place string        `json:"place"` // a queue or topic; empty if no message waits
}

// Add takes account of a further delayed message.
func (d *Due) Add(in time.Duration, place string) {
	if d.Place == "" || in < d.In {
		*d = Due{In: max(0, in), Place: place}
	}
}
