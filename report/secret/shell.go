package secret

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario/source"
)

// ForShell quotes some arguments for a shell, with a variable of the environment in the place of each secret. ok is false if
// no variable holds one of them. A well-known default such as guest stays.
func (f *Filter) ForShell(args, environment []string) (words []string, ok bool) {
	const mark = "\x00" // no argument can hold it
	r := &references{filter: f, names: map[string]string{}, taken: map[string]bool{}}
	for _, variable := range slices.Sorted(slices.Values(environment)) {
		r.offer(variable, true)
	}
	ok = true
	marked := f.replaceArguments(args, r.spans, func(secret string) string {
		ok = ok && r.names[secret] != ""
		return mark + r.names[secret] + mark
	})
	for _, arg := range marked {
		parts := strings.Split(arg, mark)
		for i, part := range parts {
			if isVariable := i%2 == 1; isVariable {
				parts[i] = `"$` + part + `"`
			} else if part != "" || len(parts) == 1 {
				parts[i] = source.Shell(part)
			}
		}
		words = append(words, strings.Join(parts, ""))
	}
	return words, ok
}
