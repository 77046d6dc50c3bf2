// Package console is what all commands share towards the user: the two streams, the reports and some flags.
package console

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario/source"
)

// Console prints for a command. Reports and requested data go to standard output. Progress, notes and errors
// go to standard error. Errors have the form `mqlab: operation: cause`.
type Console struct {
	sync.Mutex // guards Out and Err, because labs can run in parallel
	Out        *output
	Err        io.Writer
	Judges     bool // the command prints a verdict, so a broken pipe is an error

	spoke time.Time // of the latest line on Err
	doing string    // see Doing

	unwritten  []target // see Claim
	lostReport bool
}

// New returns a console on two streams.
func New(out, err io.Writer) *Console { return &Console{Out: &output{w: out}, Err: err} }

// Screen describes standard output, and reports whether it is a terminal.
func (c *Console) Screen() (timeline.Screen, bool) { return timeline.ScreenOf(c.Out.w) }

// Width returns the columns of standard output, if it is a terminal.
func (c *Console) Width() report.Width { return report.Width(timeline.ColumnsOf(c.Out.w)) }

// output wraps standard output and records the first write error, so that commands need not
// check every write.
type output struct {
	w   io.Writer
	err error
}

func (o *output) Write(b []byte) (int, error) {
	n, err := o.w.Write(b)
	if err != nil && o.err == nil {
		o.err = fmt.Errorf("write to standard output: %w", err)
	}
	return n, err
}

// ExitCode prints an error and returns its code.
func (c *Console) ExitCode(err error) int {
	if errors.Is(c.Out.err, syscall.EPIPE) && !c.Judges {
		return exit.Held // the reader closed the pipe on purpose, as in `mqlab list | head -1`
	}
	if c.Out.err != nil {
		// A lost report is a failure. Only an interruption or a violation takes precedence.
		c.Say("mqlab: %v", c.Out.err)
		if c := exit.Code(err); c == exit.Interrupted || c == exit.Violated {
			return c
		}
		return exit.Environment
	}
	if err != nil && err.Error() != "" {
		c.Say("mqlab: %v", err)
	}
	if c.lostReport {
		return exit.Worst(exit.Code(err), exit.Environment)
	}
	return exit.Code(err)
}

// Say writes a line to standard error.
func (c *Console) Say(format string, args ...any) {
	c.Lock()
	defer c.Unlock()
	c.spoke = time.Now()
	fmt.Fprintf(forText(c.Err), format+"\n", args...) //nolint:errcheck // standard error is the last resort
}

// Mention prints an error that does not affect the result. A nil error is ignored.
func (c *Console) Mention(err error) {
	if err != nil {
		c.Say("mqlab: %v", err)
	}
}

// Note prints a line that may hold the program's text.
func (c *Console) Note(format string, args ...any) {
	c.Say("%s", source.Printable(fmt.Sprintf(format, args...), ' '))
}

// Status replaces the last line of a terminal.
func (c *Console) Status(text string) {
	screen, terminal := timeline.ScreenOf(c.Err)
	if !terminal {
		return
	}
	c.Lock()
	defer c.Unlock()
	width := screen.Width - 1
	fmt.Fprintf(c.Err, "\r%-*.*s\r", width, width, source.Printable(text, ' ')) //nolint:errcheck // optional output
}
