package secret

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// references chooses the variable for each secret of a test.
type references struct {
	filter   *Filter
	names    map[string]string // by value
	wholes   []known           // the values of variables that contain a secret, such as a URL
	taken    map[string]bool   // the names of the environment and of names
	numbered int
}

// Refer returns a copy of a lab with a test, in which a variable stands for each secret. environment
// has mqlab's variables, each NAME=VALUE. A well-known default such as guest stays.
//
// Refer never names a variable that has another value now. Such a value may belong to production.
func (f *Filter) Refer(l *scenario.Lab, environment []string) *scenario.Lab {
	r := &references{filter: f, names: map[string]string{}, taken: map[string]bool{}}
	for _, variable := range slices.Sorted(slices.Values(environment)) {
		r.offer(variable, true)
	}
	for _, variable := range slices.Backward(l.Scenario.Test.Env) {
		r.offer(variable, false)
	}
	return l.WithSettings(func(texts []string) []string { return f.replaceArguments(texts, r.spans, r.reference) })
}

// numberedVariable begins the name of a variable for a secret that no variable has held.
const numberedVariable = "MQLAB_SECRET_"

var variableName = regexp.MustCompile(`^\w+$`)

// offer notes a variable that holds a secret. A variable that only contains a secret must be set.
func (r *references) offer(variable string, set bool) {
	name, value, _ := strings.Cut(variable, "=")
	free := !r.taken[name] && r.names[value] == "" && variableName.MatchString(name)
	r.taken[name] = true
	spans := r.uncommon(variable)
	switch whole := slices.Contains(spans, span{len(name) + 1, len(variable)}); {
	case !free:
	case whole:
		r.names[value] = name
	case set && len(spans) > 0 && len(value) >= shortest:
		r.names[value], r.wholes = name, append(r.wholes, known{secret: value})
	}
}

func (r *references) uncommon(text string) []span {
	return slices.DeleteFunc(r.filter.spans(text), func(s span) bool { return r.filter.common(text[s.from:s.to]) })
}

func (r *references) spans(text string) []span {
	spans := r.uncommon(text)
	for _, whole := range r.wholes {
		spans = append(spans, whole.in(text)...)
	}
	return spans
}

func (r *references) reference(secret string) string {
	for r.names[secret] == "" {
		r.numbered++
		if name := fmt.Sprint(numberedVariable, r.numbered); !r.taken[name] {
			r.names[secret] = name
		}
	}
	return scenario.Variable(r.names[secret])
}
