package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// episodes returns the second episode of a run that has begun five hours before it. Each line is that of run, and DUE is the
// time of the work, plus some delay.
func episodes(first, second []string, late time.Duration) Stretch {
	began := run(3).Began.Add(5 * time.Hour)
	from := run(3, first...)
	from.Ended = began
	for _, line := range second {
		first = append(first, fmt.Sprintf(line, began.Add(late+time.Second).Format(time.RFC3339)))
	}
	to := run(3, first...)
	to.Ended = began.Add(10 * time.Minute)
	return Stretch{from, to}
}

func TestATimeIsComparedWithinItsEpisode(t *testing.T) {
	earlier, later := `plans {"id": "$1", "since": "$now"}`, `plans {"id": "$2", "since": "$now"}`
	n, reference := learned([]string{earlier, later}, nil), Stretch{run(1, earlier), run(1, earlier, later)}
	reference.From.Ended = reference.From.Began
	for late, equal := range map[time.Duration]bool{0: true, -2 * time.Hour: false} {
		got := episodes([]string{earlier}, []string{`plans {"id": "$2", "since": "%s"}`}, late)
		if whole := n.Compare(reference.To, got.To, nil); whole != nil {
			t.Fatalf("%s late: the whole runs differ: %s", late, describe(whole))
		}
		if n.EqualAfter(reference, got) != equal {
			t.Errorf("%s late: want equal to be %t", late, equal)
		}
	}
}

func TestARepeatedEventDoesNotMakeUpForALaterLoss(t *testing.T) {
	const event = `event {"type": "changed"}`
	n, reference := learned([]string{event, event}, nil), Stretch{run(1, event), run(1, event, event)}
	lost, sent := Stretch{run(3, event, event), run(3, event, event)}, Stretch{run(3, event, event), run(3, event, event, event)}
	if n.EqualAfter(reference, lost) || !n.EqualAfter(reference, sent) {
		t.Error("only the episode with an event may equal the reference")
	}
}

func TestACapChangesTheShapeOfAMessage(t *testing.T) {
	for name, format := range map[string]string{
		"a column": `customers {"key": "7", "orders": %d, "points": %d}`,
		"a word":   `customers {"key": "7", "summary": "%d orders, %d points"}`,
		"a row":    "totals {\"key\": \"orders\", \"n\": %d}\ntotals {\"key\": \"points\", \"n\": %d}",
	} {
		after := func(orders int) *Changes {
			return run(1, strings.Split(fmt.Sprintf(format, orders, min(500, 100*orders)), "\n")...)
		}
		shape := func(order int) []string { return noNoise().Shape(Stretch{after(order - 1), after(order)}) }
		if !slices.Equal(shape(2), shape(5)) || slices.Equal(shape(2), shape(6)) {
			t.Errorf("%s: the shapes are %q, %q at the cap, and %q beyond it", name, shape(2), shape(5), shape(6))
		}
	}
}
