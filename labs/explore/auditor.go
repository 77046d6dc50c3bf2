package explore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// auditor compares each message's rows with the footprint.
type auditor struct {
	*shared
	reader *storeReader
	test   *labs.Test
	counts bool // every difference counts, because the test has no probe

	usual     *footprint.Footprint // nil until the baseline run has settled
	coverage  *footprint.Coverage  // likewise
	gaps      []history.Gap        // that the baseline run has shown beside those two
	encrypted []string             // see history.State
	queue     footprint.Queue
	now       footprint.Snapshot
	unread    []store.Unread
	results   map[string]footprint.Result // by number
	at        epoch                       // of now
	retention retention
	reading   time.Duration // in all looks
}

// epoch tells what has happened between two looks.
type epoch struct {
	strike string        // changes with each fault and each start
	ahead  time.Duration // the skipped time
}

func (s *shared) epoch() epoch {
	return ledger.Read(s.ledger, func(r *ledger.Records) epoch {
		return epoch{fmt.Sprint(r.Current.Index, r.Current.Where, len(r.Instances)), s.course.Ahead}
	})
}

// expect takes the number of a message that is about to be sent.
func (a *auditor) expect(number string) {
	a.reader.expect(number)
	a.retention.latest, a.retention.sent = number, a.course.Ahead
}

// look reads the stores. A thorough look includes the tables that have never changed.
func (a *auditor) look(ctx context.Context, thorough bool) footprint.Snapshot {
	defer func(began time.Time) { a.reading += a.since(began) }(a.clock.Now())
	earlier, before := a.at, a.now
	now, unread := a.reader.look(ctx, thorough)
	if ctx.Err() != nil {
		return a.now
	}
	if a.now, a.unread, a.at = now, unread, a.epoch(); a.usual == nil {
		return now
	}
	trials := a.trials()
	// Beside a probe there is only one look for each fault, so a clean-up cannot be told from the fault.
	calm := a.at.strike == earlier.strike && !a.recovering() || !a.counts && a.at.ahead > earlier.ahead
	latest := a.retention.latest
	wiped := a.retention.wiped(a.at.ahead, a.usual.Rows(before, latest), a.usual.Rows(now, latest))
	a.usual.Age(now, numbersOf(trials[0].Messages), calm && !wiped)
	for _, m := range ledger.MessagesOf(trials) {
		a.results[m.Number] = a.usual.Compare(now, m.Number)
	}
	return now
}

// recovering reports whether a fault is in progress, whose recovery may remove earlier work.
func (s *shared) recovering() bool {
	return ledger.Read(s.ledger, func(r *ledger.Records) bool { return r.Current.Struck() && r.Current.Span.Ended.IsZero() })
}

func numbersOf(messages []*ledger.Message) (numbers []string) {
	for _, m := range messages {
		numbers = append(numbers, m.Number)
	}
	return numbers
}

// hasStores reports whether the program has changed a database or a file.
func (a *auditor) hasStores() bool {
	return len(a.now)+len(a.unread)+len(a.reader.stores.Databases()) > 0 ||
		slices.ContainsFunc(a.profile.One, func(m moment.Moment) bool { return a.isWork(m) && unreadableFile(m).Place != "" })
}

// hasRows reports whether a message is known to leave rows of its own.
func (a *auditor) hasRows() bool { return a.usual != nil && a.usual.Describe() != nil }

// times returns how often each message has its footprint. While no rows can tell, a message counts once if the
// program has worked on it or has acknowledged it.
func (a *auditor) times(r *ledger.Records) history.Counts {
	counts, hasRows := r.Touched(), a.hasRows()
	for _, m := range ledger.MessagesOf(r.Trials) {
		switch {
		case hasRows:
			counts[m.Number] = a.results[m.Number].Times
		case m.Ending.Discarded(), m.Optional:
			counts[m.Number] = 0
		case m.Ending != history.Unsettled, m.Work.Writes > 0:
			counts[m.Number] = 1
		}
	}
	maps.DeleteFunc(counts, func(_ string, times int) bool { return times == 0 })
	return counts
}

// begun counts each message once that has a part of its footprint, if that matters for the verdict.
func (a *auditor) begun() history.Counts {
	counts := history.Counts{}
	for number, result := range a.results {
		if result.Begun && a.counts {
			counts[number] = 1
		}
	}
	return counts
}

// worksOn reports whether a server holds work that counts.
func (a *auditor) worksOn(server string) bool {
	return a.counts && slices.ContainsFunc(a.now.Places(a.trials()[0].Messages[0].Number), func(p footprint.Place) bool {
		return p.Store == server && !a.exempt(p, "")
	})
}

// exempt reports whether a column may differ, or with an empty column a whole table.
func (a *auditor) exempt(p footprint.Place, column string) bool {
	if column != "" {
		return a.test.Exempts(p.Name + "." + column)
	}
	return a.test.Exempts(p.Name) || a.test.Ignores(cmp.Or(p.Store, p.Name)) || a.inQueue(p) || names(a.test.Events, p)
}

// names reports whether the text of some probes has the name of a table, or the beginning of a key or a path.
func names(probes []string, p footprint.Place) bool {
	var words []string
	for _, text := range probes {
		probe, _ := labs.ParseProbe(text) // the lab has been checked
		words = append(words, footprint.Words(strings.ToLower(cmp.Or(probe.Query, probe.Target)))...)
	}
	name, _, _ := strings.Cut(strings.ToLower(p.Name), "#")
	parts := footprint.Words(name)
	return parts != nil && !slices.ContainsFunc(parts, func(part string) bool { return !slices.Contains(words, part) })
}

func (a *auditor) inQueue(p footprint.Place) bool { return a.queue.Owns(a.now, p) }

// covers reports whether the comparison replaces the check for a missing write to a file or a server.
func (a *auditor) covers(target string) bool {
	for p := range a.now {
		if p.Store == target || p.Store == "" && p.Name == moment.General(target) {
			return a.counts || a.test.Exempts(cmp.Or(p.Store, p.Name))
		}
	}
	return false
}

// complete adds what the stores show to the evidence about a message. It needs the lock.
func (a *auditor) complete(evidence *history.Message, m *ledger.Message, finished bool) {
	result, known := a.results[m.Number]
	if !known || m.Malformed {
		return
	}
	if evidence.Begun, evidence.Differences = result.Begun && result.Differences != nil, result.Differences; !a.counts {
		evidence.Differences = slices.DeleteFunc(slices.Clone(result.Differences), a.usual.Ages)
	}
	if !finished && evidence.Place.Name == "" {
		evidence.Place.Name = a.usual.Aside(a.now, footprint.Message{
			Number: m.Number, Body: cmp.Or(string(m.Body()), string(m.Parcel.Body)), InQueue: a.inQueue,
			Moved: func(path string) bool { _, moved := a.reader.renamed.Load(path); return moved },
		})
	}
}
