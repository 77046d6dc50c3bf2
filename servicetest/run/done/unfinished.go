package done

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
)

// AwaitsRealTime notes for each message whether it waits for a clock that does not skip, and reports whether any does.
// polls says that the program's own clock is such a clock, and that the idle program queries its database.
func (c *Tracker) AwaitsRealTime(ctx context.Context, trials []*ledger.Trial, polls bool) (waits bool) {
	c.Look(ctx, false)
	c.Ledger.With(func(r *ledger.Records) {
		timersUntried := r.Clocks.Averted != "" && c.Profile.Process.Queries
		var usual []footprint.TableID
		if faultless := r.Trials[0]; len(faultless.Messages) > 0 {
			usual = c.Latest().Places(ledger.Last(faultless).Number)
		}
		for _, m := range ledger.MessagesOf(trials) {
			m.Awaits = ""
			left := c.remainsOf(m, c.Prober.Finished(m))
			if len(left.open()) == 0 {
				continue
			}
			if left.onlyIn(usual) && c.forgotten(m) {
				continue
			}
			m.Awaits = left.swept(r.Clocks.Sweeps)
			if timersUntried {
				m.Awaits = cmp.Or(m.Awaits, "a timer may still finish it, and mqlab could not skip to that timer; --disposable would decide it")
			}
			if mayBeFinished := polls || m.Awaits != ""; mayBeFinished && !m.Malformed {
				waits = true
			}
		}
	})
	return waits
}

// remains is what the stores hold of a message at the horizon.
type remains struct {
	finished    bool
	places      []footprint.TableID // a place without a name is a server that mqlab cannot read
	differences []string            // TABLE or TABLE.COLUMN
}

func (c *Tracker) remainsOf(m *ledger.Message, finished bool) remains {
	left := remains{finished: finished, places: c.now.Places(m.Number), differences: c.results[m.Number].Differences}
	if m.Work.Began != "" && !c.now.Has(m.Work.Server) { // the record may be anywhere on that server
		left.places = append(left.places, footprint.TableID{Store: m.Work.Server})
	}
	return left
}

// open returns the places of the records that a background job may take up.
func (r remains) open() []footprint.TableID {
	return slices.DeleteFunc(slices.Clone(r.places), func(p footprint.TableID) bool { return r.finished && !r.differs(p) })
}

// onlyIn reports whether a message has no record beside those in some places. A program may park a message elsewhere.
func (r remains) onlyIn(places []footprint.TableID) bool {
	return !slices.ContainsFunc(r.places, func(p footprint.TableID) bool { return !slices.Contains(places, p) })
}

func (r remains) differs(p footprint.TableID) bool {
	return slices.ContainsFunc(r.differences, func(place string) bool { return strings.HasPrefix(place+".", p.Name+".") })
}

// swept describes a sweep that compares one of the open records with its server's clock, or returns "".
func (r remains) swept(sweeps []ledger.Sweep) string {
	for _, p := range r.open() {
		for _, s := range sweeps {
			if how := r.sweptBy(s, p); how != "" {
				return fmt.Sprintf("a background job %s with the clock of %s, which mqlab cannot skip; %s would decide it", how, s.Server, serverFlag(s.Protocol))
			}
		}
	}
	return ""
}

func (r remains) sweptBy(s ledger.Sweep, p footprint.TableID) (how string) {
	table := strings.ToLower(p.Name[strings.LastIndexByte(p.Name, '.')+1:])
	words := store.Words(strings.ToLower(s.Statement))
	// To purge old rows is no way to finish work, unless such a row is a lock that a fault has left.
	purges := slices.Index(words, "delete") == 0 && !slices.Contains(words, "returning")
	mayBeLock := !r.finished && r.differs(p)
	switch {
	case s.Server != p.Store, purges && !mayBeLock:
	case s.Statement == "", table == "":
		return "may compare its record"
	case slices.Contains(words, table):
		return "compares its row in " + p.Name
	}
	return ""
}

func serverFlag(p operation.Protocol) string {
	return "--server" + map[operation.Protocol]string{operation.PostgreSQL: " postgres", operation.Redis: " redis"}[p]
}
