// Package secret keeps passwords and tokens out of names, run folders and reports.
package secret

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// Mask replaces a secret. Unlike asterisks, the word is valid in YAML, URLs and shell commands.
const Mask = "REDACTED"

// shortest is the length from which a secret is also hidden where no name precedes the secret.
const shortest = 4

// longest bounds a text, in characters. A message can have megabytes, and the patterns are slow.
const longest = 20_000

// Shorten cuts a text after most characters, and marks the cut.
func Shorten(s string, most int) string {
	if start := fmt.Sprintf("%.*s", most, s); len(start) < len(s) {
		return start + "… (cut)"
	}
	return s
}

// Filter hides the secrets of some labs. Several goroutines may use a filter.
type Filter struct {
	forms
	public []string // hiding the beginning of such a word would garble a report or a history
	known  map[known]bool
}

// known is a spelling of a collected secret, and the text that must precede the secret.
type known struct{ before, secret string }

// New collects the secrets in the labs, and in further arguments or NAME=VALUE texts.
func New(texts []string, all ...*scenario.Lab) *Filter {
	public := Mask + " postgresql redis guest password secret true false duplicated lost"
	for _, l := range all {
		texts = slices.Concat(texts, []string{l.File.Text})
		Rewrite(new(l.Scenario), func(s string) string {
			texts = append(texts, s)
			return s
		})
		public += " " + l.ID + " " + l.Scenario.Destination.Name()
	}
	f := &Filter{forms: newForms(), public: strings.Fields(strings.ReplaceAll(public, "/", " ")), known: map[known]bool{}}
	for _, secret := range afterShortFlags(texts) {
		f.add("", secret)
	}
	var names []string
	previous := ""
	for _, text := range texts {
		text = Shorten(text, longest)
		f.collect(previous, text)
		for _, m := range f.username.FindAllStringSubmatch(text, -1) {
			if !strings.HasSuffix(m[0], "@") { // https://KEY@host
				names = append(names, m[1])
			}
		}
		previous = text
	}
	for _, name := range names { // to hide a user's name everywhere would show that the password is the same
		delete(f.known, known{secret: name})
		delete(f.known, known{secret: moment.General(name)})
	}
	for _, l := range all {
		if test := l.Scenario.Test; test != nil {
			Rewrite(new(test.Faults), f.collectCut)
		}
	}
	return f
}

// collectCut collects the beginning of a secret at the end of a fault's pattern. An older mqlab
// has cut a write to that pattern without hiding the secret first.
func (f *Filter) collectCut(pattern string) string {
	const cutPattern = 60 // characters
	if n := f.beginningAtEnd(pattern); n > 0 && len(pattern) >= cutPattern {
		f.known[known{secret: pattern[len(pattern)-n:]}] = true
	}
	return pattern
}

// beginningAtEnd returns how many bytes at the end of a text are the beginning of a secret.
func (f *Filter) beginningAtEnd(text string) (most int) {
	for k := range f.known {
		for n := min(len(k.secret), len(text)); n >= shortest && k.before == ""; n-- {
			if strings.HasSuffix(text, k.secret[:n]) {
				most = max(most, n)
			}
		}
	}
	return most
}

func (f *Filter) collect(previous, text string) {
	for _, p := range f.inArgument {
		if m := p.FindStringSubmatch(previous + "\x00" + text); m != nil && !f.harmless.MatchString(m[1]) {
			f.add("", m[2])
			f.add(m[1], m[2])
			for line := range strings.Lines(m[2]) { // a program may print a part of a private key
				if line = strings.TrimSpace(line); len(line) >= 4*shortest {
					f.add("", line)
				}
			}
		}
	}
	for _, token := range f.inPath(previous + "\x00" + text) {
		f.add("", token)
	}
	for _, s := range f.find(text) {
		f.add("", text[s.from:s.to])
	}
}

// add collects every spelling of a secret.
func (f *Filter) add(before, secret string) {
	decoded, _ := url.PathUnescape(secret) // empty if the secret is no part of a URL
	quoted := strconv.Quote(secret)
	inYAML, inShell := strings.ReplaceAll(secret, "'", "''"), strings.ReplaceAll(secret, "'", `'\''`)
	for _, s := range []string{
		secret, decoded, url.QueryEscape(secret), quoted[1 : len(quoted)-1], inYAML, inShell,
		moment.General(cmp.Or(decoded, secret)),
	} {
		if s != "" && len(before+s) >= shortest && !f.standsIn(secret) && !f.common(before+s) {
			f.known[known{before, s}] = true
		}
	}
}

func (f *Filter) common(secret string) bool {
	return slices.ContainsFunc(f.public, func(word string) bool { return strings.HasPrefix(word, secret) })
}

// spans returns the places of the collected secrets, and of any other text that looks like a secret.
func (f *Filter) spans(text string) []span {
	spans := f.find(text)
	for k := range f.known {
		spans = append(spans, k.in(text)...)
	}
	return spans
}

// in returns the places of the secret. A secret of digits is no part of a longer number.
func (k known) in(text string) (spans []span) {
	digit := func(at int) bool { return at >= 0 && at < len(text) && text[at] >= '0' && text[at] <= '9' }
	numeric := k.before == "" && strings.Trim(k.secret, "0123456789") == ""
	for at := 0; ; {
		i := strings.Index(text[at:], k.before+k.secret)
		if i < 0 {
			return spans
		}
		from := at + i + len(k.before)
		at = from + len(k.secret)
		if !numeric || !digit(from-1) && !digit(at) {
			spans = append(spans, span{from, at})
		}
	}
}

// replace puts the result of with in the place of each span. Overlapping spans count as one span.
func replace(text string, spans []span, with func(secret string) string) string {
	if len(spans) == 0 {
		return text
	}
	slices.SortFunc(spans, func(a, b span) int { return a.from - b.from })
	var b strings.Builder
	at := 0
	for i := 0; i < len(spans); {
		s := spans[i]
		for ; i < len(spans) && spans[i].from <= s.to; i++ {
			s.to = max(s.to, spans[i].to)
		}
		b.WriteString(text[at:s.from] + with(text[s.from:s.to]))
		at = s.to
	}
	return b.String() + text[at:]
}

// cutFrom is the length from which a text may be the beginning of a longer text.
const cutFrom = 100

// Masked replaces the collected secrets, and any other text that looks like a secret. The end of
// a long text may be the beginning of a secret, which Masked replaces too.
func (f *Filter) Masked(text string) string {
	spans := f.spans(text)
	if len(text) >= cutFrom {
		if n := f.beginningAtEnd(text); n > 0 {
			spans = append(spans, span{len(text) - n, len(text)})
		}
	}
	return replace(text, spans, func(string) string { return Mask })
}

// Hide is Masked, but cuts a very long text.
func (f *Filter) Hide(text string) string { return Shorten(f.Masked(text), longest) }

// HideArguments also hides the arguments that only the preceding flag marks as secrets.
func (f *Filter) HideArguments(args []string) []string {
	return f.replaceArguments(args, f.spans, func(string) string { return Mask })
}

func (f *Filter) replaceArguments(args []string, find func(string) []span, with func(string) string) []string {
	replaced, flag := slices.Clone(args), ""
	for i, arg := range args {
		var spans []span
		for _, s := range find(flag + arg) {
			if s.to > len(flag) {
				spans = append(spans, span{max(0, s.from-len(flag)), s.to - len(flag)})
			}
		}
		replaced[i] = replace(arg, spans, with)
		if flag = ""; strings.HasPrefix(arg, "--") && !strings.ContainsAny(arg, "= ") {
			flag = arg + " "
		}
	}
	return replaced
}

// HideError returns an error that wraps err and shows no secret, or nil for nil.
func (f *Filter) HideError(err error) error {
	if err == nil {
		return nil
	}
	return hiddenError{f.Hide(err.Error()), err}
}

type hiddenError struct {
	text  string
	cause error
}

func (e hiddenError) Error() string { return e.text }
func (e hiddenError) Unwrap() error { return e.cause }
