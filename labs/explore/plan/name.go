package plan

import (
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

// The words that name a fault after the crash from which it is derived.
const (
	thenBefore = ", then before "
	twoRecover = "two recover from a kill "
)

// rename puts texts around a fault's name, and around its former name.
func rename(f *labs.Injection, prefix, suffix, formerSuffix string) {
	f.Name, f.Formerly = prefix+f.Name+suffix, prefix+cmp.Or(f.Formerly, f.Name)+formerSuffix
	if f.Formerly == f.Name {
		f.Formerly = ""
	}
}

// appendStep appends a text and the label of a step to a fault's name.
func appendStep(f *labs.Injection, text string, steps moment.Line, i int) {
	rename(f, "", text+label(steps, i), text+patternLabel(steps, i))
}

// label names a step for people.
func label(steps moment.Line, i int) string {
	m := steps[i]
	if !m.Background { // the number of polls differs from test to test
		background := func(o moment.Moment) bool { return o.Background }
		i = len(slices.DeleteFunc(slices.Clone(steps[:i]), background))
		steps = slices.DeleteFunc(slices.Clone(steps), background)
	}
	if m.Encrypted == 0 && m.Title == "" {
		return patternLabel(steps, i)
	}
	title := func(m moment.Moment) string { return shorten(moment.General(m.Title), longestTitle) }
	nth, all := 0, 0
	for j, o := range steps {
		if m.Encrypted > 0 && o.Encrypted > 0 && o.Target == m.Target || m.Encrypted == 0 && title(o) == title(m) {
			if all++; j <= i {
				nth++
			}
		}
	}
	if m.Encrypted > 0 {
		return fmt.Sprintf("request %d of %d to %s", nth, all, lasting(m.Target))
	}
	return title(m) + ordinal(nth)
}

// lasting returns a server's name without the parts that may differ from run to run.
func lasting(server string) string {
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
	return name + ordinal(moment.Place{Pattern: pattern}.Count(steps, i).Nth)
}

func shorten(name string, longest int) string {
	if text := []rune(name); len(text) > longest {
		return string(text[:longest-1]) + "…"
	}
	return name
}

func ordinal(nth int) string {
	if nth > 1 {
		return fmt.Sprintf(" (no. %d)", nth)
	}
	return ""
}
