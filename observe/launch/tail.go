package launch

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/internal/lazy"
)

// mostOutput is how many bytes a Tail keeps.
const mostOutput = 256 << 10

// Tail keeps the end of a program's output.
type Tail []byte

// colour matches the escape sequences that set colours or erase a line.
var colour = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\x1b\[[\d;:]*[mK]`) })

// Write never fails. It drops colour codes, which would garble a quoted line.
func (t *Tail) Write(b []byte) (int, error) {
	const longestCode = 40 // bytes; a code may have begun in the previous write
	if isFull := len(*t) == mostOutput; isFull && cap(*t) < mostOutput+len(b) {
		*t = slices.Grow(*t, 4*mostOutput) // append would copy it all for every few writes
	}
	from := max(0, len(*t)-longestCode)
	if *t = append(*t, b...); bytes.IndexByte((*t)[from:], '\x1b') >= 0 {
		*t = append((*t)[:from], colour().ReplaceAll((*t)[from:], nil)...)
	}
	*t = (*t)[max(0, len(*t)-mostOutput):]
	return len(b), nil
}

// Whole returns the output without a first line whose beginning may have been dropped.
func (t *Tail) Whole() string {
	if _, rest, found := bytes.Cut(*t, []byte("\n")); found && len(*t) == mostOutput {
		return string(rest)
	}
	return string(*t)
}

// Lines returns the last n lines, each cut to a readable length.
func (t *Tail) Lines(n int) string {
	const longest = 300
	all := strings.Split(strings.TrimSpace(string(*t)), "\n")
	all = all[max(0, len(all)-n):]
	for i, line := range all {
		all[i] = strings.ToValidUTF8(line[:min(len(line), longest)], "")
	}
	return strings.Join(all, "\n")
}

// complaint matches a line that reports an error. The frames of a stack and the fields of an exception are indented.
var complaint = lazy.Regexp(`(?im)^(\S.*)?(error|exception|fatal|panic|fail).*`)

// Explain adds the last line of the output to the error of a command, which may be nil. If that line is only the end
// of a stack trace or the like, the latest line that reports an error precedes it.
func (t *Tail) Explain(err error) error {
	const searched = 100 // lines
	last := t.Lines(1)
	if err == nil || last == "" {
		return err
	}
	if found := complaint().FindAllString(t.Lines(searched), -1); found != nil && found[len(found)-1] != last {
		return fmt.Errorf("%w: %s ... %s", err, found[len(found)-1], strings.TrimSpace(last))
	}
	return fmt.Errorf("%w: %s", err, last)
}
