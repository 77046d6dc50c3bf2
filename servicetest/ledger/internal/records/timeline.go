package records

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file keeps the timeline of a trial short enough to be shown.

// The words for a change, a publish and a skip of the clock.
const (
	Changed   history.Word = "changed"
	Published history.Word = "published"
	Skipped   history.Word = "skipped"
)

// addToTimeline adds an action unless the timeline is full. Changes may fill only half of it. details are keys and values in turn.
func addToTimeline(line *history.Timeline, m history.Moment, details ...string) {
	limit := timing.MostMoments
	if m.Status == Changed {
		limit /= 2
	}
	if len(line.Moments) >= limit {
		return
	}
	for pair := range slices.Chunk(details, 2) {
		if pair[1] != "" {
			m.Details = append(m.Details, history.Detail{Key: history.Word(pair[0]), Value: pair[1]})
		}
	}
	line.Moments = append(line.Moments, m)
}

// TakeSkip removes a skip from the end of the timeline, and returns its length or 0.
func TakeSkip(line *history.Timeline) time.Duration {
	last := len(line.Moments) - 1
	if last < 0 || line.Moments[last].Status != Skipped {
		return 0
	}
	length, _ := time.ParseDuration(line.Moments[last].Details[0].Value) // the only detail of a skip
	line.Moments = line.Moments[:last]
	return length
}
