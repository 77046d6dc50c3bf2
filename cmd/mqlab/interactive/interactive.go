// Package interactive asks whoever sits at the terminal what is to happen to a role that stands at
// a checkpoint.
package interactive

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/labs/source"
)

// rowsTimeout bounds the look at a database that a stopped process may have locked.
const rowsTimeout = 2 * time.Second

// Terminal opens the one that mqlab runs in, wherever its output goes.
func Terminal() (*os.File, error) { return os.OpenFile("/dev/tty", os.O_RDWR, 0) }

// keys are what one presses for an order; Ctrl-C, which a terminal that is read
// key by key does not turn into a signal, is Quit.
func keys() map[runner.Order]string {
	return map[runner.Order]string{runner.GoOn: "g", runner.RunOn: "r", runner.Die: "d", runner.Kill: "k", runner.Freeze: "f",
		runner.Thaw: "t", runner.Cut: "c", runner.Quit: "q\x03"}
}

// Hand is whoever sits at the terminal.
type Hand struct {
	Page    string                           // of the broker, on the web; empty: it has none
	Program []string                         // the command line that runs mqlab again
	Note    func(format string, args ...any) // takes what went wrong
}

// Ask returns what is to happen.
func (h *Hand) Ask(ctx context.Context, at runner.Stop) runner.Order {
	tty, err := Terminal()
	if err != nil {
		h.Note("mqlab: ask what is to happen: %v", err)
		return runner.Quit
	}
	defer tty.Close() //nolint:errcheck // it was only asked
	say := func(format string, args ...any) {
		fmt.Fprintf(tty, format+"\r\n", args...) //nolint:errcheck // as above
	}
	say("\r\n%s stands at %s with %s.", at.Step, at.Arrival.Checkpoint, source.Printable(at.Arrival.Key, '?'))
	for _, row := range h.rows(ctx, at) {
		say("  %s", row)
	}
	if h.Page != "" {
		say("  look at the broker: %s", h.Page)
	}
	var offers []string
	for _, o := range at.Orders {
		offers = append(offers, keys()[o][:1]+": "+string(o))
	}
	say("  %s", strings.Join(offers, "   "))
	order := press(ctx, tty, at.Orders)
	say("  -> %s", order)
	return order
}

// press waits for one of the keys. When ctx ends first, the read goes on until the
// next key or the end of mqlab.
func press(ctx context.Context, tty *os.File, orders []runner.Order) runner.Order {
	fd := int(tty.Fd())
	before, err := term.MakeRaw(fd)
	if err != nil {
		return runner.Quit
	}
	defer term.Restore(fd, before) //nolint:errcheck // there is nothing else to do about it
	pressed := make(chan runner.Order, 1)
	go func() {
		key := make([]byte, 1)
		for {
			if n, err := tty.Read(key); err != nil || n == 0 {
				pressed <- runner.Quit
				return
			}
			for _, o := range orders {
				if strings.ContainsRune(keys()[o], rune(key[0])) {
					pressed <- o
					return
				}
			}
		}
	}()
	select {
	case o := <-pressed:
		return o
	case <-ctx.Done():
		return runner.Quit
	}
}

// rows is what the database holds now, as inspect-db reads it.
func (h *Hand) rows(ctx context.Context, at runner.Stop) []string {
	ctx, cancel := context.WithTimeout(ctx, rowsTimeout)
	defer cancel()
	look := exec.CommandContext(ctx, h.Program[0], "role", labs.RoleInspectDB, "--peek", "--folder", at.Dir)
	look.Env = append(os.Environ(), at.Env...)
	out, err := look.Output()
	if err != nil {
		return []string{fmt.Sprintf("the database cannot be read now: %v", err)}
	}
	var rows []string
	for line := range bytes.Lines(out) {
		l, ours, err := labs.ParseLine(strings.TrimSpace(string(line)))
		if err != nil || !ours || l.Get("status") != "row" {
			continue
		}
		what := l.Get("aggregateId")
		if what == "" {
			what = l.Get("messageId")
		}
		rows = append(rows, strings.TrimSpace(fmt.Sprintf("%s: %s %s", l.Get("table"), what, l.Get("state"))))
	}
	if len(rows) == 0 {
		return []string{"the database holds no rows"}
	}
	return rows
}
