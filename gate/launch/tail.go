package launch

import "strings"

// mostOutput is how many bytes a Tail keeps.
const mostOutput = 256 << 10

// Tail keeps the end of a program's output.
type Tail []byte

// Write never fails.
func (t *Tail) Write(b []byte) (int, error) {
	*t = append(*t, b...)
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
