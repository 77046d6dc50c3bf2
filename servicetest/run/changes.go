package run

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/run/probes"
)

// look lists what the run has changed so far.
func (r *running) look(ctx context.Context) (f Look, _ error) {
	r.watch.looking.Lock()
	defer r.watch.looking.Unlock()
	if r.data != nil {
		r.data.LearnReads(ctx)
	}
	d, err := r.world.Changes(ctx)
	if err != nil {
		return f, err
	}
	f.Began, f.Ended, f.Sessions, f.Writes = r.began, r.now(), d.Sessions, d.Writes
	r.watch.with(func() {
		f.Processes = slices.Collect(maps.Keys(r.watch.threads))
		f.Files, f.Removed = r.hideNames(r.watch.ever), r.hideNames(r.watch.removed)
		f.Moved = slices.Clone(r.watch.moved)
	})
	queue := r.queue()
	r.Ledger.With(func(records *ledger.Records) {
		addTraffic(&f.Changes, records)
		if r.Scenario.Sampled() {
			f.Bodies = bodiesOf(records)
		}
		f.Uncommitted, f.RolledBack = records.Uncommitted(r.Test.Exempts), records.RolledBack(r.Test.Exempts)
	})
	for _, c := range d.Changes {
		r.addChange(&f, c, queue)
	}
	r.addUnlisted(ctx, &f.Changes, queue)
	for _, u := range d.Unread {
		f.Unread = append(f.Unread, cmp.Or(u.Store, u.Name))
		isWork := u.Store != "" || r.watch.wrote(store.Family(u.Name))
		if isWork && !r.ignores(u.Store, u.Name) {
			f.Gaps = append(f.Gaps, history.Gap{Place: r.Hide.Older.HideName(u.Name), Why: r.Hide.Text(u.Err.Error()), Unread: true, Counts: len(r.Probes) == 0})
		}
	}
	return f, nil
}

func (r *running) hideNames(files map[string]bool) (names []string) {
	for name := range files {
		names = append(names, r.Hide.Older.HideName(name))
	}
	return names
}

// addUnlisted reads the servers that have no snapshot, such as that of a --server command. They cannot be compared, but
// they may hold a message that the program has set aside.
func (r *running) addUnlisted(ctx context.Context, o *compare.Changes, queue store.Queue) {
	servers := []string{queue.Server}
	r.watch.with(func() { servers = slices.AppendSeq(servers, maps.Keys(r.watch.servers)) })
	servers = slices.DeleteFunc(servers, func(s string) bool { return s == "" || strings.HasPrefix(s, mock.Prefix) || r.world.Lists(s) })
	if len(servers) == 0 {
		return
	}
	tables, _ := r.Done.Stores.Read(ctx, true) // a message in an unread table counts as lost
	for _, t := range tables {
		if slices.Contains(servers, t.Store) {
			table := compare.Table{Kind: t.Kind, Columns: t.Columns, After: slices.Clone(t.Rows), InQueue: queue.Has(t)}
			o.Exempt.Add(compare.TableID{Store: t.Store, Name: t.Name}, table)
		}
	}
}

func bodiesOf(r *ledger.Records) (bodies []string) {
	for _, m := range ledger.MessagesOf(r.Trials) {
		bodies = append(bodies, string(m.Parcel.Body))
	}
	return bodies
}

func addTraffic(o *compare.Changes, r *ledger.Records) {
	messages := ledger.MessagesOf(r.Trials)
	o.Numbers, o.Offsets = ledger.Numbers(messages), slices.Sorted(maps.Values(r.Contact.Offsets))
	for _, m := range messages {
		o.Attempts = max(o.Attempts, m.Deliveries, m.Call.Attempts)
	}
	for _, i := range r.Instances {
		o.Processes = append(o.Processes, i.Process.PID())
	}
	o.Processes = slices.DeleteFunc(o.Processes, func(id int) bool { return id == 0 })
	for _, e := range r.Events {
		row := compare.RowOf(wire.Unzipped(e.Body))
		table := compare.Table{Kind: scenario.ProbeSent, After: []store.Row{row}, Repeats: true, Retries: r.WasDelivered(e.Body)}
		table.Metadata = []compare.Metadata{compare.MetadataOf(e.To, e.Sample)}
		o.Tables.Add(compare.TableID{Name: history.EventsTo + moment.General(e.To)}, table)
	}
}

func (r *running) ignores(server, name string) bool {
	test := r.Scenario.Test
	return test.Exempts(name) || test.Exempts(server) || test.Ignores(cmp.Or(server, name))
}

func (r *running) addChange(f *Look, c store.Change, queue store.Queue) {
	t := c.After
	place := compare.TableID{Store: t.Store, Database: c.Database, Name: t.Name}
	if t.Kind == scenario.ProbeFile || t.Kind == scenario.ProbeRedis {
		place.Name = r.Hide.Older.HideName(t.Name)
	}
	table := compare.Table{
		Kind: t.Kind, Columns: t.Columns, Before: c.Before.Rows, After: t.Rows, InQueue: queue.Has(t), Repeats: probes.Name(r.Test.Events, t.Name),
	}
	switch isFile := t.Kind == scenario.ProbeFile; {
	case r.ignores(t.Store, t.Name):
		f.Exempt.Add(place, table)
	case t.Kind == scenario.ProbeMock:
		r.addCalls(&f.Changes, t)
	case table.InQueue:
		f.Exempt.Add(place, table)
		f.Queues = append(f.Queues, queue.Pattern(t.Name))
		if queue.Taken(t) >= max(1, len(f.Numbers)) {
			f.Pending = place.Name
		}
	case t.Kind == scenario.ProbeRedis && t.Store == queue.Server:
		r.addQueueKeys(f, place, table)
	case isFile && !r.isWork(t, f.Numbers):
		return
	case isFile && sharedBinary(c):
		f.Gaps = append(f.Gaps, history.Gap{Place: place.Name, Why: "mqlab does not know its binary format", Probed: r.hasProbeFor(t.Name)})
	default:
		f.Tables.Add(place, table)
		if expiry := place.Name + "." + store.ExpiryColumn; store.HasUnknownExpiry(t) && !r.Test.Exempts(expiry) {
			f.Gaps = append(f.Gaps, history.Gap{Place: expiry, Why: "Redis tells when a key expires only since version 7"})
		}
	}
}

// isWork reports whether changed files are compared. If a probe reads a log, only that probe knows which lines are work.
func (r *running) isWork(files store.Table, numbers []string) bool {
	if moment.IsLog(files.Name) && r.Ledger.Probed(files.Name) {
		return false
	}
	numbers = slices.Clip(numbers)
	for _, m := range r.recording.Script.Messages() { // also those with only a seed
		numbers = append(numbers, r.numbers.known(m.Number))
	}
	return r.watch.wrote(files.Name) || namesAny(files.Rows, numbers)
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
func (r *running) addCalls(o *compare.Changes, calls store.Table) {
	for i, call := range calls.Rows {
		line := call.Values["line"]
		method, _, _ := strings.Cut(line, " ")
		idempotent := method == http.MethodPut || method == http.MethodDelete
		isEvent := slices.ContainsFunc(r.Scenario.Test.Events, func(text string) bool {
			p, _ := scenario.ParseProbe(text) // the lab has been checked
			return p.Kind == scenario.ProbeMock && mock.Selects(p.Target, calls.Name, line)
		})
		place := compare.TableID{Store: calls.Store, Database: fmt.Sprint(method, isEvent), Name: calls.Name}
		if method == http.MethodPut && !isEvent {
			o.Puts = append(o.Puts, compare.Put{Mock: place, Line: line, Body: call.Values["body"]})
		}
		if idempotent && slices.ContainsFunc(calls.Rows[i+1:], func(later store.Row) bool { return later.Values["line"] == line }) {
			continue
		}
		row := compare.RowOf([]byte(call.Values["body"]))
		row.Values["request"] = line
		table := compare.Table{Kind: scenario.ProbeMock, After: []store.Row{row}, Repeats: isEvent}
		table.Metadata = []compare.Metadata{compare.HeadersOf(call.Values, mock.HeaderPrefix)}
		if call.Values["key"] != "" {
			table.Keyed = table.After
		}
		o.Tables.Add(place, table)
	}
}

// unseenServers returns a gap for each server on a message's path whose data mqlab cannot list, or whose requests it cannot read.
func (r *running) unseenServers() (gaps []history.Gap) {
	for _, m := range r.Profile.One {
		switch {
		case m.Verb != moment.Send, !m.Changes(), m.Datagram, m.Background, r.Profile.Bookkeeping(m):
		case r.ignores(m.Target, m.Target), r.world.Lists(m.Target) && m.Encrypted == 0:
		case slices.ContainsFunc(gaps, func(known history.Gap) bool { return known.Place == m.Target }):
		case r.world.Lists(m.Target):
			gaps = append(gaps, history.Gap{Place: m.Target, Why: "TLS hides which steps change it, so turn TLS off for the test"})
		default:
			why := "mqlab can list only the data of its own databases, such as that of --server redis"
			if host, _, _ := strings.Cut(m.Target, ":"); slices.Contains(r.Test.Neighbours, host) {
				why = "mqlab cannot list the data of that container, so add a probe for it, or --mock " + host
			}
			gaps = append(gaps, history.Gap{Place: m.Target, Why: why, Probed: r.hasProbeFor(m.Target), Reached: r.isReached(m.Target)})
		}
	}
	return gaps
}

// isReached reports whether a server lies outside the sandbox.
func (r *running) isReached(server string) bool {
	if !r.Test.Reaches() {
		return false
	}
	inside, _ := r.world.Holds(server)
	return !inside
}

// hasProbeFor reports whether a probe may read a file or a server. A command or a URL may read any.
func (r *running) hasProbeFor(target string) bool {
	return r.Ledger.Probed(target) || slices.ContainsFunc(r.Setup.Probes, func(p history.Probe) bool {
		return p.Kind == scenario.ProbeCommand || p.Kind == scenario.ProbeHTTP
	})
}
