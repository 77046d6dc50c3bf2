package timeline_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/mattn/go-runewidth"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	"github.com/mqlab/mqlab/brokers/pulsar"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario"
)

// figures is a stub driver that only names its metrics.
type figures struct{ brokers.Driver }

func (figures) Figures() []string { return []string{"ready", "unacknowledged", "depth", "consumers"} }

func lab(t *testing.T, id string) *scenario.Lab {
	t.Helper()
	l, err := scenario.NewCatalogue(labs.Files(), os.DirFS("../../expected"), registry()).Load(id)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// line returns the moment of a consumer's log line.
func line(n int, message, more string) evidence.Moment {
	return evidence.Moment{Kind: "line", Step: "consumer-run1", Time: time.UnixMilli(int64(n)), Content: scenario.Line{Prefix: "consumer",
		Pairs: []scenario.Pair{{Key: "messageId", Value: message}, {Key: "aggregateId", Value: message}}}.String() + " " + more}
}

func tell(t *testing.T, s timeline.Screen, ms ...evidence.Moment) string {
	t.Helper()
	var b bytes.Buffer
	printer := timeline.New(&b, s, lab(t, "rabbitmq/consumer-crash"), figures{})
	for _, m := range ms {
		printer.Print(m)
	}
	printer.End()
	return b.String()
}

// No message name makes a line wider than the screen or moves the cursor.
func TestNarrowAndStrange(t *testing.T) {
	state := brokers.State{Figures: map[string]*int64{"ready": new(int64)}}
	for _, width := range []int{20, 40, 60, 99} {
		for _, name := range []string{"order-1", "订单一千零一号的一个很长的名字以及更多", "🦀🦀🦀", "a\x1b[31m\nb\u2028c", strings.Repeat("long", 40)} {
			text := tell(t, timeline.Screen{Width: width}, line(1, name, "redelivered=false status=received"), line(2, name, "status=crash_injected"),
				evidence.Moment{Kind: "state", Step: "consumer-run1", Checkpoint: "before-ack", State: &state})
			if strings.Contains(text, "\x1b") {
				t.Errorf("control character in %q", text)
			}
			for _, l := range strings.Split(text, "\n") {
				if w := runewidth.StringWidth(l); w > width {
					t.Errorf("%d columns on a screen of %d: %q", w, width, l)
				}
			}
		}
	}
}

// Repeated lines are printed a few times and then counted.
func TestFolded(t *testing.T) {
	var ms []evidence.Moment
	for i := range 1000 {
		ms = append(ms, line(i, fmt.Sprint("order", i), "redelivered=false status=business_committed"))
	}
	text := tell(t, timeline.Screen{Width: 99}, append(ms, line(1000, "order", "status=crash_injected"))...)
	if n := strings.Count(text, "\n"); n > 10 || !strings.Contains(text, "... 994 more like these\n") || !strings.Contains(text, "DIES (exit 137)") {
		t.Errorf("%d lines:\n%s", n, text)
	}
}

// A redelivery is shown even if the broker sets no flag, and the flag alone proves no redelivery.
// Colours appear only when enabled.
func TestAgain(t *testing.T) {
	ms := []evidence.Moment{line(1, "a", "redelivered=unknown status=received"), line(2, "a", "redelivered=unknown status=received"), line(3, "b", "redelivered=true status=received")}
	if text := tell(t, timeline.Screen{Width: 99}, ms...); strings.Count(text, "delivered AGAIN") != 1 || !strings.Contains(text, "first seen now, yet redelivered=true") {
		t.Error(text)
	}
	if text := tell(t, timeline.Screen{Width: 99, Colour: true}, ms...); !strings.Contains(text, "\x1b[33mdelivered AGAIN") {
		t.Errorf("%q", text)
	}
}

// The twin of a lab differs in a single setting and has the opposite outcome.
func TestTwins(t *testing.T) {
	right, wrong, far := lab(t, "rabbitmq/consumer-crash"), lab(t, "rabbitmq/no-dedupe-crash"), lab(t, "rabbitmq/ack-first-crash")
	if twin := timeline.Nearest(right, []*scenario.Lab{far, right, wrong}); twin != wrong {
		t.Errorf("the twin is %s", twin.ID)
	}
	var b bytes.Buffer
	if err := timeline.Twins(&b, timeline.Screen{Width: 99}, right, wrong, [2]string{}); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); !strings.Contains(text, "\n> consumer-run1  consumes as transactional-dedupe\n") || !strings.Contains(text, "\n  inspect-db     reads the rows\n") {
		t.Error(text)
	}
}

// A confirm that a delivery has overtaken stands before the delivery, unless the producer has retried.
func TestSendsFirst(t *testing.T) {
	sent := func(message, status string) evidence.Moment {
		m := line(9, message, "status="+status)
		m.Step = "producer"
		return m
	}
	var got []string
	for _, e := range timeline.Events([]evidence.Moment{
		line(1, "a", "status=received"), line(2, "b", "status=received"), sent("a", "confirmed"), sent("b", "confirmed"),
		line(3, "c", "status=received"), sent("c", "retried"), sent("c", "confirmed"),
	}, lab(t, "rabbitmq/consumer-crash"), figures{}) {
		got = append(got, e.Message+" "+e.Kind)
	}
	if want := "a confirmed, a received, b confirmed, b received, c received, c retried, c confirmed"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}

func registry() *brokers.Registry {
	return brokers.NewRegistry(rabbitmq.Driver{}, kafka.Driver{}, rocketmq.Driver{}, pulsar.Driver{})
}
