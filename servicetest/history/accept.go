package history

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// A line of --accept reads "OUTCOME: FAULT; in PLACE, PLACE". Without places, it accepts harm in any.
const beforePlaces, betweenPlaces = "; in ", ", "

// Tolerates returns the flag by which it does not count that a fault has harmed some places, or "".
func (c *Choice) Tolerates(name string, o evidence.Outcome, harmed []string) string {
	switch {
	case slices.Contains(c.Allow, string(o)):
		return "--allow"
	case c.accepts(Known(name, o), harmed), c.accepts(Known(withSIGTERM(name), o), harmed):
		return "--accept"
	}
	return ""
}

// accepts reports whether the lines for a failure together name all its places.
func (c *Choice) accepts(failure string, harmed []string) bool {
	var named []string
	for _, line := range c.Accept {
		if line == failure {
			return true
		}
		if places, found := strings.CutPrefix(line, failure+beforePlaces); found {
			named = append(named, strings.ReplaceAll(places, "REDACTED", "*")) // a report hides a name that equals a secret
		}
	}
	return named != nil && Covers(named, harmed...)
}

// Covers reports whether some named places include all harmed ones. A table includes its columns.
func Covers(named []string, harmed ...string) bool {
	var patterns []string
	for _, place := range partsOf(named) {
		patterns = append(patterns, place, place+".*")
	}
	return !slices.ContainsFunc(partsOf(harmed), func(place string) bool { return !scenario.MatchesAny(patterns, place) })
}

// partsOf takes places apart as a line does, in which a name may contain a comma.
func partsOf(places []string) []string {
	if len(places) == 0 {
		return nil
	}
	return strings.Split(Spaced(strings.Join(places, betweenPlaces)), betweenPlaces)
}

// Tolerable lists the outcomes that a user may allow or accept. A stuck program is not among
// them, because it keeps all later faults from being tried.
func Tolerable() []evidence.Outcome {
	return []evidence.Outcome{evidence.Duplicated, evidence.Lost, evidence.Reordered}
}

// Known returns the line that accepts a failure in some places.
func Known(name string, o evidence.Outcome, harmed ...string) string {
	if len(harmed) > 0 {
		name += beforePlaces + strings.Join(harmed, betweenPlaces)
	}
	return string(o) + ": " + Spaced(name)
}

// FailureOf returns a line of --accept without its places.
func FailureOf(line string) string {
	if i := strings.LastIndex(line, beforePlaces); i >= 0 {
		return line[:i]
	}
	return line
}

// Spaced returns a name as it stands in a line that the user copies: with single spaces, and without control characters.
func Spaced(name string) string {
	return strings.Join(strings.Fields(source.Printable(name, ' ')), " ")
}

// ReadKnown reads a file with a line for each known failure.
func ReadKnown(f source.File) (known []string, err error) {
	wrong := source.Mistakes{File: f}
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(f.Text)
	for i, line := range strings.Split(text, "\n") {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		word, name, _ := strings.Cut(line, ":")
		outcome := evidence.Outcome(strings.ToLower(strings.TrimSpace(word)))
		if name == "" || !slices.Contains(Tolerable(), outcome) {
			wrong.At(source.Place{Line: i + 1, Col: 1}, `expected "duplicated: FAULT; in PLACE" or "lost: FAULT; in PLACE"`)
		}
		known = append(known, Known(name, outcome))
	}
	return known, wrong.Err()
}
