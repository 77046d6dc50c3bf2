package units

import "github.com/mqlab/mqlab/observe/moment"

// InHTTP reports whether a moment begins or continues a plain HTTP request.
func InHTTP(m moment.Moment) bool { return m.HTTP() || m.Rest }

// AboutMessage reports whether a moment, or its unit so far, mentions a message.
func AboutMessage(m moment.Moment) bool { return m.Numbers != nil || m.About != nil }

// ChangesMessage reports whether a moment is a change that itself mentions a message.
func ChangesMessage(m moment.Moment) bool { return m.Changes() && m.Numbers != nil }

// Lasts reports whether a moment is a change other than a page of an open SQLite transaction.
func Lasts(m moment.Moment) bool { return m.Changes() && !m.Provisional }

// Unreadable reports whether a moment is a request without a readable text.
func Unreadable(m moment.Moment) bool { return m.Verb == moment.Send && m.Text == "" }

// MayHoldWork reports whether a change goes to a server or a database, or mentions a message. A runtime
// changes many other files for itself.
func MayHoldWork(m moment.Moment) bool { return ToStore(m) || m.Numbers != nil }

// BeginsChange reports whether a moment is a change other than the rest of an HTTP request.
func BeginsChange(m moment.Moment) bool { return m.Changes() && !m.Rest }

// InSQLite reports whether a moment is a part of a transaction on a file, or its commit.
func InSQLite(m moment.Moment) bool {
	if m.Verb == moment.Send {
		return false
	}
	return m.Provisional || m.Commits()
}

// Publishes reports whether a moment is a publish that belongs to the work on a message.
func Publishes(m moment.Moment) bool { return m.Verb == moment.Publish && !m.Background }

// Incidental reports whether a moment is a log line, telemetry or a part of the background.
func Incidental(m moment.Moment) bool { return m.Log || m.Background }

// HandlerChanges reports whether a moment is a change, and not one by the relay of an outbox.
func HandlerChanges(m moment.Moment) bool { return m.Changes() && !m.Relayed }

// ConcernsMessage reports whether a request's unit so far, or its answer, mentions a message.
func ConcernsMessage(m moment.Moment) bool { return m.About != nil || m.Fetched != nil }

// ToStore reports whether a moment is a request to a server, or the commit of a database in a file.
func ToStore(m moment.Moment) bool { return m.Verb == moment.Send || m.Commits() }

// SendsTo reports whether a moment is a request to a server.
func SendsTo(m moment.Moment, server string) bool { return m.Verb == moment.Send && m.Target == server }
