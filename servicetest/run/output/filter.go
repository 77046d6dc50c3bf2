package output

import (
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/protect/older"
)

// Filter hides secrets and the texts of older rows. The methods that take an instance need the ledger's lock.
type Filter struct {
	Secrets func(string) string
	Older   *older.Catalog
}

// Text hides them in something that the program has printed.
func (f Filter) Text(text string) string { return f.Older.Hide(f.Secrets(text)) }

// Output returns a copy of a trial's output without the texts of older rows. Its secrets are hidden when it is saved.
func (f Filter) Output(steps map[string]*launch.Tail) map[string]*launch.Tail {
	hidden := map[string]*launch.Tail{}
	for step, tail := range steps {
		hidden[step] = new(launch.Tail(f.Older.Hide(string(*tail))))
	}
	return hidden
}

// Value hides a value from a store. Only the name of its column may show that it is a secret.
func (f Filter) Value(column, value string) string {
	named := column + "=" + value
	if hidden := f.Secrets(named); hidden != named && older.IsText(value) {
		return strings.TrimPrefix(hidden, column+"=")
	}
	return f.Older.HideValue(value)
}

// Timeline hides the texts that were written before they were known, as in a new version of an older file.
func (f Filter) Timeline(t *history.Timeline) {
	for _, m := range t.Moments {
		for i, d := range m.Details {
			place, data, hasData := strings.Cut(d.Value, ": ")
			if hasData && strings.HasPrefix(place, "write ") {
				m.Details[i].Value = place + ": " + f.Older.Hide(data)
			}
		}
	}
}

// LastLines returns the end of an instance's output.
func (f Filter) LastLines(i *ledger.Instance, n int) string {
	return new(launch.Tail(f.Text(string(i.Output)))).Lines(n)
}

// Ending returns the last telling line and the exit status of an instance that has ended.
func (f Filter) Ending(i *ledger.Instance) string {
	return strings.TrimSpace(f.lastWords(i) + " (" + launch.Ending(i.Process) + ")")
}

// lastWords returns "" for an instance that has got as far as a message, and has then ended without a word. What it
// printed at its start is no cause of that.
func (f Filter) lastWords(i *ledger.Instance) string {
	const longestTrace = 200 // lines
	if i.Used && !i.PrintedAtWork {
		return ""
	}
	return lastTelling(f.LastLines(i, longestTrace))
}

// Errors returns the lines in which some instances report an error.
func (f Filter) Errors(instances []*ledger.Instance) (all []string) {
	for _, i := range instances {
		for _, line := range errorLines(f.LastLines(i, len(i.Output))) {
			all = append(all, strings.TrimSpace(line))
		}
	}
	return all
}

// Exception returns the first exception that the program has printed since it got a message, or "".
func (f Filter) Exception(instances []*ledger.Instance) string {
	for _, i := range instances {
		if exception, _ := Errors(string(i.AtWork), ""); exception != "" {
			return fmt.Sprintf("%.300s", f.Text(strings.TrimSpace(exception)))
		}
	}
	return ""
}

// Trace returns the latest error of an instance in full.
func (f Filter) Trace(i *ledger.Instance) string { return f.Text(i.Output.Trace()) }

// LastLine returns the last telling line of an instance. A structured log may have its error far into the line.
func (f Filter) LastLine(i *ledger.Instance) string {
	return fmt.Sprintf("%.2000s", f.Text(lastTelling(string(i.Output))))
}
