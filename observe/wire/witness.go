package wire

import "strings"

// NotTaken calls the method of that name if w is a Witness and there are messages.
func NotTaken(w Watcher, sent []Publication, why string) {
	if witness, ok := w.(Witness); ok && len(sent) > 0 {
		witness.NotTaken(sent, why)
	}
}

// Complained calls the method of that name if w is a Witness.
func Complained(w Watcher, why string) {
	if witness, ok := w.(Witness); ok {
		witness.Complained(why)
	}
}

// Unserved calls Refused on a Witness if answer is the text with which a simulated broker turns
// down a feature of the real broker. A verdict about such a program would mean nothing.
func Unserved(w Watcher, answer string) {
	if _, ok := w.(Witness); ok && strings.Contains(answer, "not supported by mqlab's simulated broker") {
		w.Refused(&Error{Why: strings.TrimPrefix(answer, "NOT_IMPLEMENTED - ") + "; pass --broker real"})
	}
}

// Surveyor is a Watcher that wants to know which topics a program expects.
type Surveyor interface {
	// Lacks is called when the broker has told the program that a topic does not exist.
	Lacks(topic string)
}

// Lacks calls the method of that name if w is a Surveyor.
func Lacks(w Watcher, topic string) {
	if s, ok := w.(Surveyor); ok {
		s.Lacks(topic)
	}
}

// Remark passes a sentence about the program's set-up to a watcher that has a method of that name. text may be empty.
func Remark(w Watcher, text string) {
	if r, ok := w.(interface{ Remark(text string) }); ok && text != "" {
		r.Remark(text)
	}
}

// auditor is a Watcher that follows the program's transactions. Any comparable value can stand for a transaction.
type auditor interface {
	Staged(transaction any, sent []Publication)
	Concluded(transaction any)
}

// Staged tells a watcher that has such a method about messages that wait for the commit of their transaction.
func Staged(w Watcher, transaction any, sent []Publication) {
	if a, ok := w.(auditor); ok {
		a.Staged(transaction, sent)
	}
}

// Concluded tells the same watcher that the program has asked for a commit or a rollback.
func Concluded(w Watcher, transaction any) {
	if a, ok := w.(auditor); ok {
		a.Concluded(transaction)
	}
}
