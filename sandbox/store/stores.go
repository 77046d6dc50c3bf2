package store

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Config describes a test.
type Config struct {
	Env    []string         // the program's variables, each NAME=VALUE
	Probes []scenario.Probe // their addresses are tried first
	// Mentions reports whether a text has the number of a message. Note never calls it.
	Mentions func(text string) bool
}

// Stores finds the stores of a program by its changes, and reads them. Its methods are safe for concurrent use.
type Stores struct {
	config Config

	noting  sync.Mutex                    // is never held during a read
	logins  map[place]connect.Credentials // by database, and by server alone
	news    map[place]*changes            // since the latest Read
	written map[string]bool               // the files since the latest Read, and whether a write has mentioned a message

	reading   sync.Mutex
	databases map[place]*database
	firsts    map[string]place    // by server
	followed  map[string][]string // see Follow; by server
	files     files
}

// place is a database on a server, or a SQLite file.
type place struct{ target, database string }

// New returns the stores of a program that has not started yet.
func New(c Config) *Stores {
	if c.Mentions == nil {
		c.Mentions = func(string) bool { return false }
	}
	return &Stores{
		config: c, logins: map[place]connect.Credentials{}, news: map[place]*changes{}, written: map[string]bool{},
		databases: map[place]*database{}, firsts: map[string]place{}, followed: map[string][]string{},
		files: files{mentions: c.Mentions, known: map[string]*file{}},
	}
}

// Note takes each request and each change to a file, from the program's first start on. It never waits.
// working is false while an instance starts.
func (s *Stores) Note(m moment.Moment, data []byte, ops []operation.Operation, working bool) {
	if m.Log || m.Datagram || strings.HasPrefix(m.Target, mock.Prefix) {
		return
	}
	s.noting.Lock()
	defer s.noting.Unlock()
	switch {
	case m.Verb == moment.Send:
		s.noteLogin(m.Target, data, ops)
		if working && !m.Rest {
			s.noteChanges(m.Target, ops)
		}
	case working && slices.Contains([]string{"create", "write", "rename", "remove", "truncate"}, m.Verb):
		s.written[m.Target] = s.written[m.Target] || len(m.Numbers) > 0
	}
}

func (s *Stores) noteLogin(target string, data []byte, ops []operation.Operation) {
	if len(ops) > 0 && ops[0].Effect != operation.Upkeep && ops[0].Protocol != operation.Redis { // AUTH may lead a pipeline
		return
	}
	if l := connect.CredentialsOf(data); l.Kind != "" {
		for _, at := range []place{{target, ""}, {target, l.Database}} {
			s.logins[at] = s.logins[at].With(l)
		}
	}
}

func (s *Stores) noteChanges(target string, ops []operation.Operation) {
	for _, o := range ops {
		if o.Protocol == operation.HTTP || o.Protocol == operation.HTTP2 || o.Protocol == operation.SMTP {
			s.logins[place{target: target}] = connect.Credentials{Kind: scenario.ProbeHTTP}
		} else if at := (place{target, cmp.Or(o.Database, o.Schema)}); changesData(o) {
			s.news[at] = cmp.Or(s.news[at], newChanges())
			s.news[at].note(o)
		}
	}
}

// Follow has each Read look at a table of a server even if no request names it. A trigger or a producer may write it.
func (s *Stores) Follow(server, table string) {
	s.reading.Lock()
	defer s.reading.Unlock()
	s.followed[server] = append(s.followed[server], table)
}

// catchUp hands the latest notes to the readers.
func (s *Stores) catchUp(view confine.View) {
	s.noting.Lock()
	s.files.view = view
	news, written, logins := s.news, s.written, maps.Clone(s.logins)
	s.news, s.written = map[place]*changes{}, map[string]bool{}
	s.noting.Unlock()
	for _, path := range s.files.note(written) {
		at := place{target: path}
		s.databases[at] = cmp.Or(s.databases[at], &database{place: at, name: path, changes: newChanges(), reader: newSQLite(s.files.view.Path(path))})
	}
	for _, at := range slices.Backward(sorted(news)) { // a change without a database comes last
		c, l := news[at], logins[place{target: at.target}].With(logins[at])
		known := l.Kind == scenario.ProbeHTTP
		for _, d := range s.databases {
			// A statement of MySQL, or a request that was not decoded, may have changed any database of its server.
			same := d.isAt(at) || d.target == at.target && at.database == ""
			if same || d.target == at.target && c.kind == scenario.ProbeMySQL {
				d.changes.add(c)
			}
			known = known || same
		}
		if known {
			continue
		}
		l.Kind, l.Database = cmp.Or(c.kind, l.Kind), cmp.Or(at.database, l.Database)
		at.database = l.Database
		s.databases[at] = &database{place: at, name: at.target, changes: c, login: l}
		// Saved tests name the tables of MySQL's latest login without their database.
		if latest := logins[place{target: at.target}].Database; l.Kind == scenario.ProbeMySQL && latest != "" && latest == at.database {
			s.firsts[at.target] = cmp.Or(s.firsts[at.target], at)
		}
	}
}

// addNeighbours adds the unknown ones among some databases on the server of another, and returns their places.
func (s *Stores) addNeighbours(of *database, names []string) (added []place) {
	for _, name := range names {
		at := place{of.target, name}
		if slices.ContainsFunc(slices.Collect(maps.Values(s.databases)), func(d *database) bool { return d.isAt(at) }) {
			continue
		}
		d := &database{place: at, name: of.name, changes: newChanges(), login: of.login}
		d.login.Database = name
		d.changes.add(of.changes)
		s.databases[at], added = d, append(added, at)
	}
	return added
}

func sorted[T any](places map[place]T) []place {
	return slices.SortedFunc(maps.Keys(places), func(a, b place) int {
		return cmp.Or(cmp.Compare(a.target, b.target), cmp.Compare(a.database, b.database))
	})
}

// Read returns the tables of all stores. Unless thorough is set, it does not look again at a table of a server that
// no request has named and that has never changed.
func (s *Stores) Read(ctx context.Context, thorough bool) ([]Table, []Unread) {
	s.reading.Lock()
	defer s.reading.Unlock()
	s.catchUp(connect.RouteOf(ctx).View())
	r := s.files.read()
	for due := sorted(s.databases); len(due) > 0; due = due[1:] {
		at := due[0]
		s.databases[at].changes.addTables(s.followed[at.target])
		found := s.databases[at].read(ctx, s.config, thorough)
		due = append(due, s.addNeighbours(s.databases[at], found.neighbours)...)
		s.qualify(at, found.tables)
		r.tables, r.unread = append(r.tables, found.tables...), append(r.unread, found.unread...)
	}
	return r.tables, r.unread
}

// qualify puts the database before the names of its tables, unless it is the first database of its server.
func (s *Stores) qualify(at place, tables []Table) {
	if _, known := s.firsts[at.target]; !known && tables != nil {
		s.firsts[at.target] = at
	}
	for i := 0; i < len(tables) && s.firsts[at.target] != at; i++ {
		t := &tables[i]
		t.Name, t.References = at.database+"."+t.Name, slices.Clone(t.References)
		for j, r := range t.References {
			t.References[j].Table = at.database + "." + r.Table
		}
	}
}

// Databases returns a probe for each database on a server that Read has logged in to. The probes suit probe.Walk.
func (s *Stores) Databases() []scenario.Probe {
	s.reading.Lock()
	defer s.reading.Unlock()
	var probes []scenario.Probe
	for _, at := range sorted(s.databases) {
		if p := s.databases[at].probe; p.Kind != "" {
			probes = append(probes, p)
		}
	}
	return probes
}

// Close ends the connections and removes the temporary files.
func (s *Stores) Close() {
	s.reading.Lock()
	defer s.reading.Unlock()
	for _, d := range s.databases {
		if d.reader != nil {
			d.reader.close()
		}
	}
	clear(s.databases)
}
