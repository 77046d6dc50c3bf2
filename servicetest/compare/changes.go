// Package compare compares what two runs of the same messages have changed in a sandbox. It learns from runs without a
// fault which values may differ, such as times and generated IDs. The package only computes, and reads no store.
//
// # Blind spots
//
//   - A time is compared by its distance from the clock while its row was stored. It passes if it is off by less than the
//     fault and its recovery have taken, or by less than the horizon if a timer has written the row.
//   - A repeated event may differ in an ID that is stored nowhere, and in the numbers of a binary body that also holds a
//     time.
//   - An event's key or header with a generated ID or a time is not compared. If two events differ only there, the loss of
//     one is missed. The same holds for a destination to which the first three messages send nothing.
//   - A placeholder that only a recovery writes passes for a generated ID of the same form, unless two faults leave it.
//   - A file that only a recovery writes passes for a temporary file if the program has files with random names beside it.
//   - The positive control takes a transaction, a script or a pipeline as a whole. After 32 steps of a message, it
//     covers only the first step of each kind. It leaves out foreign tables and the extended attributes of files.
//   - Only the sequences of PostgreSQL and MySQL, and the string counters of Redis, are moved between the references. A gap
//     in another counter is a difference.
//   - Work that the program removes again before it has settled is not compared.
package compare

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// TableID identifies a table, a family of keys or files, a mock, or the destination of events.
type TableID struct{ Store, Database, Name string }

func (p TableID) with(column string) string {
	if column == "" || p.isEvents() {
		return p.Name
	}
	return p.Name + "." + column
}

func (p TableID) isEvents() bool { return strings.HasPrefix(p.Name, history.EventsTo) }

// Table holds the changes in one place. A changed row is in both lists.
type Table struct {
	Kind          scenario.ProbeKind
	Columns       []string // of an SQL table
	Before, After []store.Row
	Metadata      []Metadata  // of each event in After
	Keyed         []store.Row // the calls in After that have an idempotency key
	Late          []store.Row `json:",omitempty"` // those of After that were stored after Changes.Rested
	Repeats       bool        // a second copy of a row does no harm
	Retries       bool        // the program sends messages to itself this way, so neither does any further row
	InQueue       bool        // it holds the records of a job queue
}

// Changes is everything that a run has changed since the snapshot.
type Changes struct {
	Tables       Tables
	Exempt       Tables    // are not compared, but may hold a message that was set aside
	Numbers      []string  // of the messages, in the order of their sending
	Bodies       []string  // of the samples among them
	Began, Ended time.Time // on the program's clock
	Rested       time.Time `json:",omitzero"` // when the program had finished its messages; zero if that is unknown
	// LateWork is set if a row of a message has come, changed or gone since then.
	LateWork  bool  `json:",omitempty"`
	Processes []int // the program's process and thread IDs
	Sessions  []int // the IDs of its connections to databases
	Writes    []store.Writes
	Unread    []string // the servers and files of which some part could not be read
	Offsets   []int64  // of the last delivery from each partition, sorted
	Files     []string // the general names of all that the program has changed on its way, its starts included
	Removed   []string // those of Files that it has removed or renamed
	Puts      []Put    // all of them, of which Tables has only the last to each URL
	Attempts  int      // the most deliveries or calls that any message has had
	Moved     []string // the paths to which it has renamed the file of a message
}

// NoteRest takes a look from the time at which the program had finished its messages, before it settled.
func (o *Changes) NoteRest(atRest *Changes) {
	o.Rested = atRest.Ended
	isOfMessage := func(r store.Row) bool { return !r.Expires && o.soleMention(r) != "" }
	for _, p := range placesOf(o, atRest) {
		t, changed := o.Tables[p]
		t.Late = store.Without(t.After, atRest.Tables[p].After)
		if changed {
			o.Tables[p] = t
		}
		gone := store.Without(atRest.Tables[p].After, t.After)
		o.LateWork = o.LateWork || slices.ContainsFunc(slices.Concat(t.Late, gone), isOfMessage)
	}
}

// span is a time on the program's clock.
type span struct{ Began, Ended time.Time }

func (o *Changes) whole() span { return span{o.Began, o.Ended} }

// spanOf returns the time in which the run has stored a row.
func (o *Changes) spanOf(r *row) span {
	isSame := func(late store.Row) bool { return maps.Equal(late.Values, r.Values) }
	if o.Rested.IsZero() || slices.ContainsFunc(o.Tables[r.place].Late, isSame) {
		return o.whole()
	}
	return span{o.Began, o.Rested}
}

// Tables holds the changes in each place.
type Tables map[TableID]Table

// Add adds some changes to a place.
func (all *Tables) Add(p TableID, t Table) {
	if *all == nil {
		*all = Tables{}
	}
	known := (*all)[p]
	t.Before, t.After = append(known.Before, t.Before...), append(known.After, t.After...)
	t.Metadata, t.Keyed = append(known.Metadata, t.Metadata...), append(known.Keyed, t.Keyed...)
	t.Retries = t.Retries || known.Retries
	(*all)[p] = t
}

// ids returns the places in a fixed order.
func (all Tables) ids() []TableID { return placesOf(&Changes{Tables: all}) }

func placesOf(outcomes ...*Changes) (places []TableID) {
	for _, o := range outcomes {
		places = slices.AppendSeq(places, maps.Keys(o.Tables))
	}
	slices.SortFunc(places, func(a, b TableID) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Store, b.Store), cmp.Compare(a.Database, b.Database))
	})
	return slices.Compact(places)
}

// The columns of a body that is no JSON object.
const textColumn, bytesColumn = "body", "(bytes)"

// readable matches the parts of binary data that are unlikely to be chance: words, and the numbers of messages.
var readable = lazy.Regexp(`[A-Za-z_]{5,}|\d{9,}`)

// RowOf takes the body of an event or a call apart. Of a binary body it keeps a digest and the words, which can still
// be compared if the digest differs from run to run.
func RowOf(body []byte) store.Row {
	if isBinary(body) {
		return store.Row{Values: map[string]string{textColumn: readableIn(body), bytesColumn: digestOf(body)}}
	}
	values := map[string]string{}
	for column, value := range store.Fields(textColumn, string(body)) {
		values[strings.TrimPrefix(column, textColumn+".")] = value
	}
	return store.Row{Values: values}
}

func isBinary(data []byte) bool {
	control := func(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\r\n", r) }
	return !utf8.Valid(data) || bytes.ContainsFunc(data, control)
}

func readableIn(data []byte) string {
	return string(bytes.Join(readable().FindAll(uuid().ReplaceAll(data, nil), -1), []byte(" ")))
}

func digestOf(data []byte) string { return fmt.Sprintf("%x", sha256.Sum256(data)) }
