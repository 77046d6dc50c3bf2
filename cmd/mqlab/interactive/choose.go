package interactive

import (
	"bufio"
	"context"
	"os"
	"strconv"
	"strings"

	"golang.org/x/term"
)

// Attended reports whether a person can read a question on standard error and type the answer.
func Attended() bool {
	return term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stderr.Fd()))
}

// Choose calls ask until the user types a number from 1 to count. The result is 0 if the user types
// nothing. If ctx ends first, the read continues until mqlab exits.
func Choose(ctx context.Context, count int, ask func()) int {
	chosen := make(chan int, 1)
	go func() {
		defer close(chosen)
		lines := bufio.NewScanner(os.Stdin)
		for ask(); lines.Scan() && strings.TrimSpace(lines.Text()) != ""; ask() {
			if n, err := strconv.Atoi(strings.TrimSpace(lines.Text())); err == nil && n >= 1 && n <= count {
				chosen <- n
				return
			}
		}
	}()
	select {
	case n := <-chosen:
		return n
	case <-ctx.Done():
		return 0
	}
}
