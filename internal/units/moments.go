package units

import "github.com/mqlab/mqlab/gate/moment"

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
func MayHoldWork(m moment.Moment) bool {
	toStore := m.Verb == moment.Send || m.Commits()
	return toStore || m.Numbers != nil
}

// BeginsChange reports whether a moment is a change other than the rest of an HTTP request.
func BeginsChange(m moment.Moment) bool { return m.Changes() && !m.Rest }

// InSQLite reports whether a moment is a part of a transaction on a file, or its commit.
func InSQLite(m moment.Moment) bool {
	if m.Verb == moment.Send {
		return false
	}
	return m.Provisional || m.Commits()
}
