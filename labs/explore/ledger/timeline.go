package ledger

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// The words for a change and a publish in a timeline.
const (
	changed   history.Word = "changed"
	published history.Word = "published"
)

// Note adds an instance's action to the timeline of the current trial. details are keys and
// values in turn.
func (r *Records) Note(by *Instance, status history.Word, details ...string) {
	r.Current.note(history.Moment{Instance: by.ID, Status: status}, details...)
}

// Skipped notes that the clock is about to skip. In the timeline, skips without news between them become one.
func (r *Records) Skipped(d time.Duration) {
	const status = "skipped"
	r.Clocks.Skewed = true
	for _, i := range r.Instances {
		i.Skewed = true
	}
	line := &r.Current.Timeline
	if last := len(line.Moments) - 1; last >= 0 && line.Moments[last].Status == status {
		earlier, _ := time.ParseDuration(line.Moments[last].Details[0].Value) // written below
		d, line.Moments = d+earlier, line.Moments[:last]
	}
	r.Note(r.Latest(), status, "after", d.String())
}

func (t *Trial) note(m history.Moment, details ...string) {
	limit := timing.MostMoments
	if m.Status == changed {
		limit /= 2
	}
	if len(t.Timeline.Moments) >= limit {
		return
	}
	m.Time = t.clock.Now()
	for pair := range slices.Chunk(details, 2) {
		if pair[1] != "" {
			m.Details = append(m.Details, history.Detail{Key: history.Word(pair[0]), Value: pair[1]})
		}
	}
	t.Timeline.Moments = append(t.Timeline.Moments, m)
}
