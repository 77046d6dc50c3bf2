package explore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// books follows what belongs to no single message: the shared totals and the invariants. They are read at the end of
// each period, which is a fault or some time without one.
type books struct {
	*shared
	prober     *prober
	invariants []*invariant
	totals     []*footprint.Total
	uneven     []history.Gap
	raced      []history.Difference // in the first burst

	periods []period
	booked  map[*ledger.Message]bool // nil until the books are open
	ahead   time.Duration            // the skipped time, and
	others  int                      // the foreign deliveries, at the end of the latest period
}

type period struct {
	blamed    int // the index of a trial
	faultless bool
	messages  []*ledger.Message // that were sent in it
}

// open begins the first period. The program must have settled.
func (b *books) open(ctx context.Context) error {
	b.booked, b.ahead, b.others = map[*ledger.Message]bool{}, b.course.Ahead, b.prober.supervisor.contact().Others
	b.newMessages()
	for _, rule := range b.invariants {
		if err := rule.check(ctx, b.prober, 0); err != nil {
			return history.Obstacle{Err: err}
		}
		if breach := rule.breach(0); breach != "" {
			return obstacle("an invariant is broken before the first fault: %s; if an earlier test has left that, repair the data", breach)
		}
	}
	return nil
}

func (b *books) newMessages() (messages []*ledger.Message) {
	for _, m := range ledger.MessagesOf(b.trials()) {
		if !b.booked[m] {
			messages, b.booked[m] = append(messages, m), true
		}
	}
	return messages
}

// close ends a period for which a trial gets the blame. The result is an error if an invariant cannot be read at
// the last look.
func (b *books) close(ctx context.Context, t *ledger.Trial, last bool) (err error) {
	if b.booked == nil {
		return nil
	}
	others := b.prober.supervisor.contact().Others
	c := footprint.Closing{Snapshot: b.prober.auditor.look(ctx, last), Aged: b.course.Ahead > b.ahead, Foreign: others > b.others}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if usual := b.prober.auditor.usual; usual != nil && t.Index == 0 && !last {
		usual.Drift(c.Snapshot, t.Messages[len(t.Messages)-1].Number)
	}
	if t.Stall == nil && !t.FaultKind().Spoils() {
		c.Offsets = ledger.Read(b.ledger, offsets)
	}
	for _, total := range b.totals {
		total.Close(c)
	}
	b.ahead, b.others = b.course.Ahead, others
	b.periods = append(b.periods, period{blamed: t.Index, faultless: t.Index == 0 && !last, messages: b.newMessages()})
	for _, rule := range b.invariants {
		if unread := rule.check(ctx, b.prober, t.Index); unread != nil && last && !b.course.Stuck {
			err = history.Obstacle{Err: unread}
		}
	}
	return err
}

// offsets returns the last offset and the next offset of each partition.
func offsets(r *ledger.Records) []float64 {
	all := []float64{}
	for _, offset := range r.Contact.Offsets {
		all = append(all, float64(offset), float64(offset+1))
	}
	return all
}

// acquit passes the blame for a trial's totals to the test as a whole.
func (b *books) acquit(t *ledger.Trial) {
	for i, p := range b.periods {
		if p.blamed == t.Index {
			b.periods[i].blamed = 0
		}
	}
}

// complete adds the totals and the invariants to a history. It needs the lock.
func (b *books) complete(h *history.History) {
	h.Trials[0].Totals = slices.Clone(b.raced)
	var periods []footprint.Period
	for _, p := range b.periods {
		periods = append(periods, b.workIn(p))
	}
	for _, gap := range b.uneven {
		gap.Counts = gap.Counts || b.prober.auditor.counts
		h.State.Gaps = append(h.State.Gaps, gap)
	}
	for _, total := range b.totals {
		found, gap := total.Audit(periods)
		if gap != nil {
			gap.Counts = gap.Counts || b.prober.auditor.counts
			h.State.Gaps = append(h.State.Gaps, *gap)
			continue
		}
		h.State.Footprint = append(h.State.Footprint, total.String())
		for _, i := range slices.Sorted(maps.Keys(found)) {
			t := &h.Trials[b.periods[i].blamed]
			t.Totals = append(t.Totals, found[i])
		}
	}
	for _, rule := range b.invariants {
		for i := range h.Trials {
			h.Trials[i].Breach = cmp.Or(h.Trials[i].Breach, rule.breach(i))
		}
	}
}

// workIn returns how often the messages of a period may have changed a total. A message that is missing or duplicated
// is a finding of its own, and may have changed a total at each attempt.
func (b *books) workIn(p period) footprint.Period {
	sum, work, auditor := footprint.Period{Faultless: p.faultless}, b.prober.work(), b.prober.auditor
	unknown := auditor.counts && !auditor.hasRows() // nothing shows whether a failed request has taken effect
	for _, m := range p.messages {
		times := b.prober.rowsOf(m)
		attempts := max(1, times, m.Deliveries, m.Call.Attempts)
		switch {
		case work.Void(m) && !unknown:
		case len(m.Parts) > 1 && (m.Malformed || m.Optional || m.Midway() || !work.Finished(m) || times != 1):
			sum.Partial = true
		case m.Malformed: // it may be done once its fault is over
			sum.Most, sum.Repeats = sum.Most+attempts, sum.Repeats+1
		case !work.Finished(m), times == 0:
			sum.Most += attempts
		case times > 1:
			sum.Least, sum.Most, sum.Repeats = sum.Least+1, sum.Most+attempts, sum.Repeats+attempts-1
		default:
			sum.Least, sum.Most = sum.Least+1, sum.Most+1
		}
	}
	return sum
}
