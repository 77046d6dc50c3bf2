package evidence

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
)

// maxReasons bounds how many unreadable lines are told.
const maxReasons = 50

// Unreadable names lines of ours that are broken, and in a run of ours also words
// and keys that nobody knows: what they would have said is missing everywhere.
func (r *Run) Unreadable() []string {
	var out []string
	words := labs.Words()
	for _, s := range r.Steps {
		for _, l := range s.Lines {
			wrong := unreadable(l)
			if wrong == "" && l.Own() && r.Record != nil {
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
	if l.Prefix == "" && strings.HasPrefix(l.Text, "[") && slices.Contains(labs.Prefixes(), prefix) {
		return fmt.Sprintf("is too long to be read: %d bytes", len(l.Text)) // the only reason why ours is taken for foreign
	}
	return ""
}

func strange(l LogLine, words map[string]labs.Word) string {
	w, ok := words[l.Get("status")]
	if !ok {
		return fmt.Sprintf("has a status word that nobody knows: %q", l.Get("status"))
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
