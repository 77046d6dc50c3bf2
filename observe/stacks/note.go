package stacks

import (
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
)

// parseNote reads the stacks that a hook has written to /dev/null. A note begins with the line "mqlab HEADER". Each
// further line is "LINE FILE", and an empty line begins the next stack. The first stack is the writer's.
func parseNote(data []byte) (header string, s snapshot) {
	text, ours := strings.CutPrefix(string(data), "mqlab ")
	if !ours {
		return "", s
	}
	header, text, _ = strings.Cut(text, "\n")
	all := []stack{nil}
	for line := range strings.SplitSeq(text, "\n") {
		if line == "" {
			all = append(all, nil)
			continue
		}
		number, file, _ := strings.Cut(line, " ")
		n, _ := strconv.Atoi(number) // a frame without a line is not the user's
		all[len(all)-1] = append(all[len(all)-1], scripted(moment.Frame{File: file, Line: n}))
	}
	return header, snapshot{own: all[0], others: all[1:]}
}
