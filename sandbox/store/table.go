// Package store reads the data that a program keeps in databases and files, as tables. It never changes or
// blocks that data.
//
// # Blind spots
//
//   - A database that only Redis's MOVE, a script's SELECT, or MongoDB's bulkWrite or $merge reaches is not read. Such a
//     step rules out SAFE, unless it also changes something that is read.
//   - A key in the namespace of a job queue passes for the queue's if a timer of the idle worker writes it, or if the handler
//     writes it in one transaction, script or pipeline with a key of the queue.
package store

import (
	"time"

	"github.com/mqlab/mqlab/scenario"
)

// Table is an SQL table, a collection, or a family of Redis keys or of files whose names differ only in their IDs.
type Table struct {
	Kind  scenario.ProbeKind // ProbeFile for files
	Store string             // the server or the SQLite database, as a moment's target names it; empty for files
	// Name is what the user calls the table: payments, billing.accounts, order:# or out/order-#.json.
	Name    string
	Columns []string // of an SQL table, even if it is empty
	// Partial is set if Rows holds only the rows that were added or changed since the store was first read. A large table
	// stays partial. A smaller one may be partial while it is unchanged, and is whole from its first change on.
	Partial    bool
	References []Reference
	Rows       []Row
}

// Reference is a foreign key to a table of the same store.
type Reference struct {
	Columns []string
	Table   string
	To      []string
}

// Row is a row, a document, a Redis value or an element of one, a file or a line. It is never changed once it is read.
type Row struct {
	// Key tells the row from the others of its table, and stays the same when a value changes. It may be empty.
	Key string
	// Values holds the columns as text. Numbers are decimal, and NULL is "null". The fields of JSON objects and
	// of documents are columns too, as in payload.amount.
	Values  map[string]string
	Expires bool // the server is going to remove the row by itself
	// Until is the time at which it does so. It is zero if that is unknown, and in all but a whole table.
	Until time.Time `json:",omitzero"`
	// Pending marks an entry of a stream that a group has read and not acknowledged. It is set only in a whole table.
	Pending bool `json:",omitempty"`
}

// Unread is a place that could not be read.
type Unread struct {
	Store string // as in Table
	Name  string // for the user
	Err   error
	// Unnamed marks a forbidden table that no request names, although a function or TLS may hide a change to it.
	Unnamed bool
}
