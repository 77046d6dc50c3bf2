package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/compare"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/run/read"
	"github.com/mqlab/mqlab/labs/internal/store"
)

// findings is a look at the sandbox.
type findings struct {
	compare.Outcome
	gaps   []history.Gap
	exempt []string
}

// changes lists what the run has changed so far, without what is exempt.
func (r *Run) changes(ctx context.Context) (f findings, _ error) {
	r.watch.looking.Lock()
	defer r.watch.looking.Unlock()
	d, err := r.box.Changes(ctx)
	if err != nil {
		return f, err
	}
	f.Began, f.Ended, f.Sessions = r.began, r.now(), d.Sessions
	r.watch.with(func() {
		f.Processes = slices.Collect(maps.Keys(r.watch.threads))
		f.Files, f.Removed = slices.Collect(maps.Keys(r.watch.ever)), slices.Collect(maps.Keys(r.watch.removed))
	})
	r.Ledger.With(func(records *ledger.Records) { addTraffic(&f.Outcome, records) })
	for _, c := range d.Changes {
		r.addChange(&f, c)
	}
	for _, u := range d.Unread {
		isWork := u.Store != "" || r.watch.wrote(store.Family(u.Name))
		if isWork && !r.ignores(u.Store, u.Name) {
			f.gaps = append(f.gaps, history.Gap{Place: u.Name, Why: u.Err.Error(), Unread: true, Counts: len(r.Setup.Probes) == 1})
		}
	}
	return f, nil
}

func addTraffic(o *compare.Outcome, r *ledger.Records) {
	messages := ledger.MessagesOf(r.Trials)
	o.Numbers, o.Offsets = read.Numbers(messages), slices.Sorted(maps.Values(r.Contact.Offsets))
	for _, i := range r.Instances {
		o.Processes = append(o.Processes, i.Process.PID())
	}
	o.Processes = slices.DeleteFunc(o.Processes, func(id int) bool { return id == 0 })
	for _, e := range r.Events {
		row := compare.RowOf(wire.Unzipped(e.Body))
		table := compare.Table{Kind: labs.ProbeSent, After: []store.Row{row}, Repeats: true, Retries: r.WasDelivered(e.Body)}
		table.Metadata = []compare.Metadata{compare.MetadataOf(e.To, e.Sample)}
		o.Add(compare.Place{Name: history.EventsTo + moment.General(e.To)}, table)
	}
}

func (r *Run) ignores(server, name string) bool {
	test := r.Scenario.Test
	return test.Exempts(name) || test.Exempts(server) || test.Ignores(cmp.Or(server, name))
}

func (r *Run) addChange(f *findings, c store.Change) {
	t := c.After
	place := compare.Place{Store: t.Store, Database: c.Database, Name: t.Name}
	switch isFile := t.Kind == labs.ProbeFile; {
	case r.ignores(t.Store, t.Name):
	case t.Kind == labs.ProbeMock:
		r.addCalls(&f.Outcome, t)
	case r.Comparer.InQueue(t):
		f.exempt = append(f.exempt, state.Namespace(t.Name))
	case isFile && !r.watch.wrote(t.Name) && !namesAny(t.Rows, f.Numbers):
	case isFile && moment.IsLog(t.Name) && r.Ledger.Probed(t.Name): // the probe knows which of its lines are work
	case isFile && sharedBinary(c):
		f.gaps = append(f.gaps, history.Gap{Place: t.Name, Why: "mqlab does not know its binary format", Probed: r.hasProbeFor(t.Name)})
	default:
		f.Add(place, compare.Table{Kind: t.Kind, Before: c.Before.Rows, After: t.Rows, Repeats: r.Comparer.ListsEvents(t.Name)})
	}
}

// sharedBinary reports whether a binary file holds the work of several messages, which its digest cannot tell apart.
func sharedBinary(c store.Change) bool {
	oneForEach := c.Before.Rows == nil && strings.Contains(c.After.Name, "#")
	return !oneForEach && slices.ContainsFunc(c.After.Rows, store.IsBinary)
}

// namesAny reports whether the path of a file has the number of a message, as the file of a seed does.
func namesAny(files []store.Row, numbers []string) bool {
	return slices.ContainsFunc(files, func(file store.Row) bool {
		return slices.ContainsFunc(numbers, func(number string) bool { return strings.Contains(file.Values["path"], number) })
	})
}

// addCalls gives each kind of request to a mock its own table. Of several PUTs to a URL, only the last one stays.
func (r *Run) addCalls(o *compare.Outcome, calls store.Table) {
	for i, call := range calls.Rows {
		line := call.Values["line"]
		method, _, _ := strings.Cut(line, " ")
		idempotent := method == http.MethodPut || method == http.MethodDelete
		if idempotent && slices.ContainsFunc(calls.Rows[i+1:], func(later store.Row) bool { return later.Values["line"] == line }) {
			continue
		}
		row := compare.RowOf([]byte(call.Values["body"]))
		row.Values["request"] = line
		isEvent := slices.ContainsFunc(r.Scenario.Test.Events, func(text string) bool {
			p, _ := labs.ParseProbe(text) // the lab has been checked
			return p.Kind == labs.ProbeMock && mock.Selects(p.Target, calls.Name, line)
		})
		place := compare.Place{Store: calls.Store, Database: fmt.Sprint(method, isEvent), Name: calls.Name}
		o.Add(place, compare.Table{Kind: labs.ProbeMock, After: []store.Row{row}, Repeats: isEvent})
	}
}

// unseenServers returns a gap for each server on a message's path whose data mqlab cannot list.
func (r *Run) unseenServers() (gaps []history.Gap) {
	for _, m := range r.Profile.One {
		switch {
		case m.Verb != moment.Send, !m.Changes(), m.Datagram, m.Background, r.Profile.Bookkeeping(m):
		case r.box.Lists(m.Target), r.ignores(m.Target, m.Target):
		default:
			gaps = append(gaps, history.Gap{Place: m.Target, Why: "mqlab can list only the data of its own databases, such as that of --server redis", Probed: r.hasProbeFor(m.Target)})
		}
	}
	return gaps
}

// hasProbeFor reports whether a probe may read a file or a server. A command or a URL may read any.
func (r *Run) hasProbeFor(target string) bool {
	return r.Ledger.Probed(target) || slices.ContainsFunc(r.Setup.Probes, func(p history.Probe) bool {
		return p.Kind == labs.ProbeCommand || p.Kind == labs.ProbeHTTP
	})
}
