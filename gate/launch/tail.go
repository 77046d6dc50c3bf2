package launch

import (
	"bytes"
	"regexp"
	"strings"
	"sync"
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
	from := max(0, len(*t)-longestCode)
	if *t = append(*t, b...); bytes.IndexByte((*t)[from:], '\x1b') >= 0 {
		*t = append((*t)[:from], colour().ReplaceAll((*t)[from:], nil)...)
	}
	*t = (*t)[max(0, len(*t)-mostOutput):]
	return len(b), nil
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
