package consumertest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
)

const (
	// leastQuiet is the shortest silence that counts as rest.
	leastQuiet = 20 * time.Millisecond
	// leastSettle is the shortest silence after which a missing message counts as lost.
	leastSettle = time.Second
	// longSettle is the same where no measurement helps: in the baseline run, and for a
	// background worker whose lease may have to expire first.
	longSettle = 12 * time.Second
)

// habits describe how the program works without a fault.
type habits struct {
	wire.Subscription
	rhythm
	many, one line          // for several messages at once, and for a single message
	startup   time.Duration // until the subscription
	lag       time.Duration // from the last ack until the work is done
	settle    time.Duration // the user's --settle

	events   events                   // publishes about each message, by destination
	unmarked events                   // the same for publishes that mention no message
	queues   map[string]brokers.Queue // before the test
	sinks    map[string]bool          // queues that fill up without a fault

	topic      bool // the program reads a topic
	offsets    bool // the program acknowledges by committing offsets
	fromLatest bool // the first instance began at the end of the topic
	ownOffsets bool // an instance has gone on after uncommitted, finished messages
	traced     bool
	graceful   bool // the main process handles SIGTERM
	forks      bool
	stubborn   bool // SIGTERM does not end the program
	exclusive  bool // the probe works only while the program is down
	polls      bool // the program queries its database without a message
	abandons   bool // a crash has left work half done
	sweeps     bool // the program has finished a message long after its fault
	deferred   bool // the work appeared only after a restart
}

func (h *habits) recoveryWindow() window {
	if len(h.unmarked) > 0 { // a late event would count for the next fault
		return h.armedWindow()
	}
	return window{complete: h.lag * 5 / 4, missing: 2*h.lag + 2*pollEvery, hasty: true}
}

func (h *habits) armedWindow() window {
	return window{complete: h.lag * 5 / 4, missing: max(leastSettle, 3*h.lag, h.settle)}
}

func (h *habits) lastWindow() window {
	w := window{complete: max(leastSettle/2, 2*h.lag), missing: max(leastSettle, 3*h.lag)}
	if h.hasInbox() || h.sweeps {
		w = window{complete: max(w.complete, longSettle), missing: max(w.missing, longSettle)}
	}
	return window{complete: cmp.Or(h.settle, w.complete), missing: cmp.Or(h.settle, w.missing)}
}

// acks reports whether the program acknowledges at all.
func (h *habits) acks() bool { return h.one.index(moment.Ack) >= 0 || h.many.index(moment.Ack) >= 0 }

// forAnAck returns how many messages a fault needs to meet an ack. 0 means a single message.
func (h *habits) forAnAck() int {
	if h.lags && !h.tooLow {
		return several + 1
	}
	return 0
}

// hasInbox reports whether the program writes both before and after its ack.
func (h *habits) hasInbox() bool {
	ack := h.one.index(moment.Ack)
	return ack > 0 && slices.ContainsFunc(h.one[:ack], moment.Moment.Works) && slices.ContainsFunc(h.one[ack:], func(m moment.Moment) bool {
		return m.Works() && m.Numbers != nil
	})
}

// shortPatience is enough for a healthy program to start and to finish its messages.
func (h *habits) shortPatience() time.Duration { return 5*time.Second + 3*h.startup }

// slowFor returns how long a write is held, so that a timer that acknowledges can fire.
func (h *habits) slowFor() time.Duration {
	_, pause := h.handling().longestPause()
	return leastQuiet + 2*pause
}

// handling returns the line of a single message without provisional writes. On a topic the line
// ends before the ack, because the wait for a timer is no part of the handler.
func (h *habits) handling() line {
	l := slices.DeleteFunc(slices.Clone(h.one), func(m moment.Moment) bool { return m.Provisional })
	if ack := l.index(moment.Ack); h.topic && ack > 1 {
		return l[:ack]
	}
	return l
}

// String returns a description such as `acked one by one, 0.2 s to subscribe`.
func (h *habits) String() string {
	mode := fmt.Sprintf("acked, with up to %d in hand", h.Prefetch)
	switch {
	case h.Settled:
		mode = "never acked (auto-ack)"
	case h.tooLow:
		mode = "committed up to the last message but one"
	case h.silent:
		mode = "not committed to the broker"
	case h.lags:
		mode = "committed after several messages"
	case h.timed:
		mode = fmt.Sprintf("acked within %.0f s, as if by a timer", h.period.Seconds())
	case h.Prefetch == 1:
		mode = "acked one by one"
	case h.Prefetch == 0:
		mode = "acked, with any number in hand"
	}
	return fmt.Sprintf("%s, %.1f s to subscribe", mode, h.startup.Seconds())
}

// line is the program's moments in their true order.
type line []moment.Moment

// steps returns the moments before which a crash makes a difference.
func (l line) steps() line {
	return slices.DeleteFunc(slices.Clone(l), func(m moment.Moment) bool { return m.Provisional || m.Verb == moment.Delivery })
}

func (l line) index(verb string) int {
	return slices.IndexFunc(l, func(m moment.Moment) bool { return m.Verb == verb })
}

func (l line) lastIndex(verb string) int {
	for i, m := range slices.Backward(l) {
		if m.Verb == verb {
			return i
		}
	}
	return -1
}

// duration returns the time until the last moment that mentions a message.
func (l line) duration() time.Duration {
	for _, m := range slices.Backward(l) {
		if m.Numbers != nil {
			return m.Time.Sub(l[0].Time)
		}
	}
	return 0
}

// longestPause returns the moment that starts the longest pause before the last ack, or in the
// whole line if there is no ack.
func (l line) longestPause() (after int, pause time.Duration) {
	end := cmp.Or(l.lastIndex(moment.Ack)+1, len(l))
	for i := 1; i < end; i++ {
		if gap := l[i].Time.Sub(l[i-1].Time); gap > pause {
			after, pause = i-1, gap
		}
	}
	return after, pause
}
