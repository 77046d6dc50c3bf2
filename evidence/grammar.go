package evidence

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// maxReasons limits how many unreadable lines are reported.
const maxReasons = 50

// Unreadable describes malformed structured lines and, if mqlab recorded the run, unknown status
// words and keys. Assertions would silently miss these lines.
func (r *Run) Unreadable() []string {
	var out []string
	words := scenario.Words()
	for _, s := range r.Steps {
		for _, l := range s.Lines {
			wrong := unreadable(l)
			strict := l.Own() && r.Record != nil
			if wrong == "" && strict {
				wrong = strange(l, words)
			}
			if wrong != "" {
				out = append(out, fmt.Sprintf("%s:%d %s", l.File, l.Number, wrong))
			}
			if len(out) == maxReasons {
				return out
			}
		}
	}
	return out
}

func unreadable(l LogLine) string {
	if l.Broken != nil {
		return fmt.Sprintf("cannot be read: %v", l.Broken)
	}
	prefix, _, _ := strings.Cut(strings.TrimPrefix(l.Text, "["), "]")
	looksStructured := strings.HasPrefix(l.Text, "[") && slices.Contains(scenario.Prefixes(), prefix)
	if looksStructured && !l.Own() {
		return fmt.Sprintf("is too long to be read: %d bytes", len(l.Text)) // the only reason why ReadLine skips a structured line
	}
	return ""
}

func strange(l LogLine, words map[string]scenario.Word) string {
	w, ok := words[l.Get("status")]
	if !ok {
		return fmt.Sprintf("has an unknown status word: %q", l.Get("status"))
	}
	var seen []string
	for _, p := range l.Pairs {
		switch {
		case !slices.Contains(w.Keys, p.Key):
			return fmt.Sprintf("has a key that lines with status=%s never have: %q", l.Get("status"), p.Key)
		case slices.Contains(seen, p.Key):
			return fmt.Sprintf("has the key %q twice", p.Key)
		}
		seen = append(seen, p.Key)
	}
	return ""
}
