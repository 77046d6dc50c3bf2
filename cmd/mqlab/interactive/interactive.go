// Package interactive asks the user how to continue a role that is paused at a checkpoint.
package interactive

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"golang.org/x/term"

	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// rowsTimeout limits the database query, because a paused process may hold a lock.
const rowsTimeout = 2 * time.Second

// Terminal opens the controlling terminal, even if output is redirected.
func Terminal() (*os.File, error) { return os.OpenFile("/dev/tty", os.O_RDWR, 0) }

// keys maps each order to its keys. Ctrl-C means Quit, because a terminal in raw mode sends no SIGINT.
func keys() map[runner.Order]string {
	return map[runner.Order]string{runner.GoOn: "g", runner.RunOn: "r", runner.Die: "d", runner.Kill: "k", runner.Freeze: "f",
		runner.Thaw: "t", runner.Cut: "c", runner.Quit: "q\x03"}
}

// Prompt asks the user at the terminal for orders.
type Prompt struct {
	Page    string                           // URL of the broker's web page, if any
	Program []string                         // the command line that starts another mqlab process
	Note    func(format string, args ...any) // reports errors
}

// Ask shows the paused role and the database rows, and returns the user's choice.
func (h *Prompt) Ask(ctx context.Context, at runner.Stop) runner.Order {
	tty, err := Terminal()
	if err != nil {
		h.Note("mqlab: open the terminal: %v", err)
		return runner.Quit
	}
	defer tty.Close() //nolint:errcheck // nothing is buffered
	say := func(format string, args ...any) {
		fmt.Fprintf(tty, format+"\r\n", args...) //nolint:errcheck // a broken terminal also fails the read
	}
	say("\r\n%s is paused at %s with %s.", at.Step, at.Arrival.Checkpoint, source.Printable(at.Arrival.Key, '?'))
	for _, row := range h.rows(ctx, at) {
		say("  %s", row)
	}
	if h.Page != "" {
		say("  broker web page: %s", h.Page)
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

// press waits for the key of an offered order. If ctx ends first, the read continues until the
// next key or until mqlab exits.
func press(ctx context.Context, tty *os.File, orders []runner.Order) runner.Order {
	fd := int(tty.Fd())
	before, err := term.MakeRaw(fd)
	if err != nil {
		return runner.Quit
	}
	defer term.Restore(fd, before) //nolint:errcheck // no recovery is possible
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

// rows runs inspect-db and returns the current database rows.
func (h *Prompt) rows(ctx context.Context, at runner.Stop) []string {
	ctx, cancel := context.WithTimeout(ctx, rowsTimeout)
	defer cancel()
	look := exec.CommandContext(ctx, h.Program[0], "role", scenario.RoleInspectDB, "--peek", "--folder", at.Dir)
	look.Env = append(os.Environ(), at.Env...)
	out, err := look.Output()
	if err != nil {
		return []string{fmt.Sprintf("the database cannot be read now: %v", err)}
	}
	var rows []string
	for line := range bytes.Lines(out) {
		l, ours, err := scenario.ParseLine(strings.TrimSpace(string(line)))
		isRow := err == nil && ours && l.Get("status") == "row"
		if !isRow {
			continue
		}
		key := cmp.Or(l.Get("aggregateId"), l.Get("messageId"))
		rows = append(rows, strings.TrimSpace(fmt.Sprintf("%s: %s %s", l.Get("table"), key, l.Get("state"))))
	}
	if len(rows) == 0 {
		return []string{"the database holds no rows"}
	}
	return rows
}
