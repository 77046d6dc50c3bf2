package launch

import (
	"os/exec"
	"slices"
	"strings"
)

// unique keeps the last value of each variable.
func unique(env []string) []string { return (&exec.Cmd{Env: append([]string{}, env...)}).Environ() }

// valueOf returns the value of a variable, or "".
func valueOf(env []string, name string) string {
	for _, variable := range env {
		if value, ok := strings.CutPrefix(variable, name+"="); ok {
			return value
		}
	}
	return ""
}

// mentions reports whether any word contains any of the placeholders.
func mentions(words []string, placeholders ...string) bool {
	text := strings.Join(words, " ")
	return slices.ContainsFunc(placeholders, func(p string) bool { return strings.Contains(text, p) })
}

func replaced(words []string, r *strings.Replacer) []string {
	words = slices.Clone(words)
	for i, word := range words {
		words[i] = r.Replace(word)
	}
	return words
}
