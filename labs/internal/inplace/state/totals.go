package state

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/footprint"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// Totals follows the amounts that all messages share. Like the invariants, they are read at the end of each period.
type Totals struct {
	*run.Parts
	Comparer *Comparer

	totals []*footprint.Total
	uneven []history.Gap
	raced  []history.Difference // in the first burst

	periods []period
	booked  map[*ledger.Message]bool // nil before the first period
	ahead   time.Duration            // the skipped time, and
	others  int                      // the foreign deliveries, at the end of the latest period
}

type period struct {
	blamed    int // the index of a trial
	faultless bool
	messages  []*ledger.Message // that were sent in it
}

// Any reports whether the messages change a shared total.
func (b *Totals) Any() bool { return b.totals != nil }

// Uneven returns the shared places that change in no regular way.
func (b *Totals) Uneven() []history.Gap { return b.uneven }

// Open begins the first period. The program must have settled.
func (b *Totals) Open(ctx context.Context) error {
	b.booked, b.ahead, b.others = map[*ledger.Message]bool{}, b.Course.Ahead, read.Contact(b.Ledger).Others
	b.newMessages()
	return b.Invariants.Open(ctx)
}

func (b *Totals) newMessages() (messages []*ledger.Message) {
	for _, m := range ledger.MessagesOf(read.Trials(b.Ledger)) {
		if !b.booked[m] {
			messages, b.booked[m] = append(messages, m), true
		}
	}
	return messages
}

// EndPeriod ends a period for which a trial gets the blame. The result is an error if an invariant cannot be read at
// the last look.
func (b *Totals) EndPeriod(ctx context.Context, t *ledger.Trial, last bool) error {
	if b.booked == nil {
		return nil
	}
	others := read.Contact(b.Ledger).Others
	c := footprint.Closing{Snapshot: b.Comparer.Look(ctx, last), Aged: b.Course.Ahead > b.ahead, Foreign: others > b.others}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	faultless := t.Index == 0 && !last
	if faultless {
		b.Comparer.noteDrift(read.Last(t))
	}
	if t.Stall == nil && !t.FaultKind().Spoils() {
		c.Offsets = ledger.Read(b.Ledger, offsets)
	}
	for _, total := range b.totals {
		total.Close(c)
	}
	b.ahead, b.others = b.Course.Ahead, others
	b.periods = append(b.periods, period{blamed: t.Index, faultless: faultless, messages: b.newMessages()})
	return b.Invariants.EndPeriod(ctx, t, last)
}

// offsets returns the last offset and the next offset of each partition.
func offsets(r *ledger.Records) []float64 {
	all := []float64{}
	for _, offset := range r.Contact.Offsets {
		all = append(all, float64(offset), float64(offset+1))
	}
	return all
}

// Acquit passes the blame for a trial's totals to the test as a whole.
func (b *Totals) Acquit(t *ledger.Trial) {
	for i, p := range b.periods {
		if p.blamed == t.Index {
			b.periods[i].blamed = 0
		}
	}
}

// Complete adds the totals to a history. It needs the lock.
func (b *Totals) Complete(h *history.History) {
	h.Trials[0].Totals = slices.Clone(b.raced)
	addGap := func(gap history.Gap) {
		gap.Counts = gap.Counts || b.Comparer.Counts
		h.State.Gaps = append(h.State.Gaps, gap)
	}
	var periods []footprint.Period
	for _, p := range b.periods {
		periods = append(periods, b.workIn(p))
	}
	for _, gap := range b.uneven {
		addGap(gap)
	}
	for _, total := range b.totals {
		found, gap := total.Audit(periods)
		if gap != nil {
			addGap(*gap)
			continue
		}
		h.State.Footprint = append(h.State.Footprint, total.String())
		for _, i := range slices.Sorted(maps.Keys(found)) {
			t := &h.Trials[b.periods[i].blamed]
			t.Totals = append(t.Totals, found[i])
		}
	}
}

// workIn returns how often the messages of a period may have changed a total. A message that is missing or duplicated
// is a finding of its own, and may have changed a total at each attempt.
func (b *Totals) workIn(p period) footprint.Period {
	sum, work := footprint.Period{Faultless: p.faultless}, b.Prober.Work()
	unknown := b.Comparer.Counts && !b.Comparer.HasRows() // nothing shows whether a failed request has taken effect
	for _, m := range p.messages {
		times := b.Prober.RowsOf(m)
		attempts := max(1, times, m.Deliveries, m.Call.Attempts)
		switch {
		case work.Void(m) && !unknown:
		case len(m.Parts) > 1 && !ranThroughOnce(m, work, times):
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

func ranThroughOnce(cycle *ledger.Message, work ledger.Work, times int) bool {
	switch {
	case cycle.Malformed, cycle.Optional, cycle.Midway():
		return false
	}
	return work.Finished(cycle) && times == 1
}
