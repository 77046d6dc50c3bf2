package plan

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file names faults after the steps at which they strike. Users' flags and files hold these names.

// The words that name a fault after the crash from which it is derived.
const (
	ThenBefore = ", then before "
	TwoRecover = "two recover from a kill "
)

// DerivesFrom reports whether name is a fault in the recovery from the given crash. Like --only, it ignores case.
func DerivesFrom(name, crash string) bool {
	name, crash = strings.ToLower(strings.TrimSpace(name)), strings.ToLower(crash)
	return name == TwoRecover+crash || strings.HasPrefix(name, crash+ThenBefore)
}

// Rename puts texts around a fault's name, and around its former name.
func Rename(f *scenario.Injection, prefix, suffix, formerSuffix string) {
	f.Name, f.Formerly = prefix+f.Name+suffix, prefix+cmp.Or(f.Formerly, f.Name)+formerSuffix
	if f.Formerly == f.Name {
		f.Formerly = ""
	}
}

// AppendStep appends a text and the label of a step to a fault's name.
func AppendStep(f *scenario.Injection, text string, steps moment.Line, i int) {
	Rename(f, "", text+Label(steps, i), text+patternLabel(steps, i))
}

// Label names a step for people.
func Label(steps moment.Line, i int) string {
	m := steps[i]
	if !m.Background { // the number of polls differs from test to test
		background := func(o moment.Moment) bool { return o.Background }
		i = len(slices.DeleteFunc(slices.Clone(steps[:i]), background))
		steps = slices.DeleteFunc(slices.Clone(steps), background)
	}
	switch {
	case m.Encrypted > 0:
		alike := func(o moment.Moment) bool { return o.Encrypted > 0 && o.Target == m.Target }
		return fmt.Sprintf("request %d of %d to %s", count(steps[:i+1], alike), count(steps, alike), Server(m.Target))
	case m.Title != "":
		alike := func(o moment.Moment) bool { return title(o) == title(m) }
		return title(m) + Ordinal(count(steps[:i+1], alike))
	}
	return patternLabel(steps, i)
}

func title(m moment.Moment) string { return shorten(moment.General(m.Title), longestTitle) }

func count(steps moment.Line, is func(moment.Moment) bool) (n int) {
	for _, m := range steps {
		if is(m) {
			n++
		}
	}
	return n
}

// Server returns a server's name without the parts that may differ from run to run.
func Server(server string) string {
	const firstEphemeral = 32768
	host, port, err := net.SplitHostPort(server)
	if err != nil {
		return moment.General(server)
	}
	if ip := net.ParseIP(host); ip != nil && !ip.IsLoopback() { // DNS or a container engine has chosen the address
		host = "#"
	}
	if number, _ := strconv.Atoi(port); number >= firstEphemeral { // a name is no ephemeral port
		port = "#"
	}
	return net.JoinHostPort(host, port)
}

// The lengths of labels. Users' files hold labels, so the lengths must stay.
const (
	longestPattern = 44
	longestTitle   = 56
)

// leadingFolders matches an absolute path; the last two parts of the path name a file well enough.
var leadingFolders = regexp.MustCompile(`^(\w+ )/[^:]+(/[^/:]+/[^/:]+)`)

// patternLabel names a step by its pattern. Earlier releases have named every step in this way.
func patternLabel(steps moment.Line, i int) string {
	pattern := steps[i].Pattern()
	name := shorten(leadingFolders.ReplaceAllString(pattern, "$1…$2"), longestPattern)
	if !steps[i].Works() {
		name = "the " + name
	}
	return name + Ordinal(moment.Place{Pattern: pattern}.Count(steps, i).Nth)
}

func shorten(name string, longest int) string {
	if text := []rune(name); len(text) > longest {
		return string(text[:longest-1]) + "…"
	}
	return name
}

// Ordinal returns the suffix that tells the nth of several like steps from the first.
func Ordinal(nth int) string {
	if nth > 1 {
		return fmt.Sprintf(" (no. %d)", nth)
	}
	return ""
}

// Both returns the current and the former name of a fault at a step.
func Both(prefix string, steps moment.Line, i int) []string {
	return []string{prefix + Label(steps, i), prefix + patternLabel(steps, i)}
}

// Equivalents returns the names of the faults that earlier releases have planned instead of a fault at step i:
// those in the same unit, and those between that unit and the previous one.
func Equivalents(in scenario.Injection, steps moment.Line, i int) (names []string) {
	first, last := lastIndex(steps[:i], moment.Moment.TakesEffect)+1, len(steps)-1
	if ahead := slices.IndexFunc(steps[i:], moment.Moment.TakesEffect); ahead >= 0 {
		last = i + ahead
	}
	for j := max(first, i-timing.MostPoints); j <= min(last, i+timing.MostPoints); j++ {
		names = append(names, Both(in.Name, steps, j)...)
	}
	return slices.Compact(names)
}
