// Package secret keeps passwords and tokens out of reports.
package secret

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

// Mask replaces a secret. Unlike asterisks, the word is valid in YAML, URLs and shell commands.
const Mask = "REDACTED"

// Parts of the patterns.
const (
	// name matches the end of the name of a variable, flag or key that holds a secret.
	name = `(?:pass(?:word|wd|phrase)(?:_r[ow])?|(?:\b|_|db)pass|[_;]pwd?|secret(?:_\w+)?|token|credentials?|cookie|auth|authorization|(?:api|access|private|secret)[_-]?key)`
	// gap matches the text between a flag and its value, in a command line or a YAML list.
	gap = `(?:=|['"]?,? +['"]?)`
	// word matches a value without quotes.
	word = `([^\s'"\\,;&\]}]+)`
)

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

// Filter hides the secrets of some labs.
type Filter struct {
	known    *strings.Replacer
	patterns []*regexp.Regexp // the first group is the secret
}

// New collects the secrets in the labs, and in further arguments or NAME=VALUE texts.
func New(texts []string, all ...*labs.Lab) *Filter {
	f := &Filter{patterns: compile(
		`://[^\s:/@]*:([^\s/]+)@`,
		`\w:([^\s'"]+)@(?:tcp|unix)\(`, // a MySQL address in Go
		`\b(?:bearer|authorization[=:] ?basic) `+word,
		`(?:--login`+gap+`|login[=:] ?['"]?)[^\s:'"]*:([^\s'"]+)`,
		`--[\w-]*`+name+gap+word,
		name+`(?:=|\\?": ?)\\?"([^"\\]+)`,
		name+`='([^'\\,\s][^']*)'`,
		name+`=(?:'\\')?'*`+word,
		`(?:password|token|api-key): '?`+word,
	)}
	// Hiding these words would garble a report or a history.
	public := Mask + " postgresql redis password secret true false duplicated lost"
	for _, l := range all {
		texts = slices.Concat(texts, []string{l.File.Text})
		Rewrite(new(l.Scenario), func(s string) string {
			texts = append(texts, s)
			return s
		})
		public += " " + l.ID + " " + l.Scenario.Destination.Name()
	}
	f.known = replacer(f.collect(texts), strings.Fields(strings.ReplaceAll(public, "/", " ")))
	return f
}

func compile(patterns ...string) (all []*regexp.Regexp) {
	for _, p := range patterns {
		all = append(all, regexp.MustCompile("(?is)"+p))
	}
	return all
}

// collect returns the replacement of each text that is a secret or ends in a secret.
func (f *Filter) collect(texts []string) map[string]string {
	// The end of a whole argument is known, so its secret may contain spaces and quotes. NUL
	// separates the argument from the preceding argument.
	whole := compile(
		`\x00(?:--env=|--header=)?([\w.-]*(?:`+name+`|_key)=)(.+)`,
		`(?:^--login\x00|\x00[\w-]*login=)([^:]*:)(.+)`,
		`^--[\w-]*`+name+`\x00()([^-].*)`,
	)
	harmless := regexp.MustCompile(`(?i)(routing|binding|partition|message|idempotency|dedupe?|primary)_key=`)
	found, previous := map[string]string{}, ""
	for _, text := range texts {
		text = Shorten(text, longest)
		for _, p := range whole {
			if m := p.FindStringSubmatch(previous + "\x00" + text); m != nil && !harmless.MatchString(m[1]) {
				found[m[2]], found[m[1]+m[2]] = Mask, m[1]+Mask
			}
		}
		for _, p := range f.patterns {
			for _, m := range p.FindAllStringSubmatch(text, -1) {
				found[m[1]] = Mask
			}
		}
		previous = text
	}
	return found
}

// replacer replaces every spelling of the secrets, the longest first.
func replacer(found map[string]string, public []string) *strings.Replacer {
	masks := map[string]string{}
	for secret, mask := range found {
		decoded, _ := url.PathUnescape(secret) // empty if the secret is no part of a URL
		quoted := strconv.Quote(secret)
		inYAML, inShell := strings.ReplaceAll(secret, "'", "''"), strings.ReplaceAll(secret, "'", `'\''`)
		for _, s := range []string{secret, decoded, quoted[1 : len(quoted)-1], inYAML, inShell, moment.General(cmp.Or(decoded, secret))} {
			common := generated(s) || slices.ContainsFunc(public, func(w string) bool { return strings.HasPrefix(w, s) })
			if len(s) >= shortest && !common {
				masks[s] = mask
			}
		}
	}
	var pairs []string
	for _, s := range slices.SortedFunc(maps.Keys(masks), func(a, b string) int { return cmp.Compare(len(b), len(a)) }) {
		pairs = append(pairs, s, masks[s])
	}
	return strings.NewReplacer(pairs...)
}

// Hide replaces the collected secrets, and any other text that looks like a secret. Hide cuts a
// very long text.
func (f *Filter) Hide(text string) string {
	text = Shorten(f.known.Replace(text), longest)
	for _, p := range f.patterns {
		for _, at := range slices.Backward(p.FindAllStringSubmatchIndex(text, -1)) {
			if !generated(text[at[2]:at[3]]) {
				text = text[:at[2]] + Mask + text[at[3]:]
			}
		}
	}
	return text
}

// HideArguments also hides the arguments that only the preceding flag marks as secrets.
func (f *Filter) HideArguments(args []string) (hidden []string) {
	flag := ""
	for _, arg := range args {
		hidden = append(hidden, strings.TrimPrefix(f.Hide(flag+arg), flag))
		if flag = ""; strings.HasPrefix(arg, "--") && !strings.ContainsAny(arg, "= ") {
			flag = f.Hide(arg) + " "
		}
	}
	return hidden
}

// generated reports whether a value is a template for messages, which the lab needs.
func generated(value string) bool {
	return strings.Contains(value+"}", labs.Placeholder) // a word ends before a brace
}

// Rewrite changes every exported string that a pointer leads to, so that a new field of a report
// cannot be forgotten. Named string types stay, and so do all maps but counts. Rewrite copies
// the slices, maps and pointers on its way, so a shallow copy of a value protects the original.
func Rewrite(pointer any, change func(string) string) {
	rewrite(reflect.ValueOf(pointer).Elem(), change)
}

func rewrite(v reflect.Value, change func(string) string) {
	if v.Kind() == reflect.Struct { // an embedded struct can be unexported and have exported fields
		for i := range v.NumField() {
			rewrite(v.Field(i), change)
		}
	}
	if !v.CanSet() || v.IsZero() {
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(rewritten(v.Elem(), change).Addr())
	case reflect.Slice:
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			rewrite(v.Index(i), change)
		}
	case reflect.Map:
		rewriteKeys(v, change)
	case reflect.String:
		if v.Type() == reflect.TypeFor[string]() {
			v.SetString(change(v.String()))
		}
	}
}

// rewritten returns a changed copy of a value.
func rewritten(v reflect.Value, change func(string) string) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	rewrite(c, change)
	return c
}

// rewriteKeys changes the keys of a map of counts.
func rewriteKeys(v reflect.Value, change func(string) string) {
	if v.Type().Elem().Kind() != reflect.Int {
		return
	}
	c := reflect.MakeMap(v.Type())
	for key, count := range v.Seq2() {
		c.SetMapIndex(rewritten(key, change), count)
	}
	v.Set(c)
}
