package secret

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/secretname"
	"github.com/mqlab/mqlab/scenario"
)

// Parts of the patterns.
const (
	// name matches the end of the name of a variable, flag or key that holds a secret.
	name = `(?:` + secretname.Password + `|` + secretname.Word + `|pass(?:word|wd|phrase)_r[ow]|secret_\w+|cookie|auth|authorization)`
	// gap matches the text between a flag and its value, in a command line or a YAML list.
	gap = `(?:=|['"]?,? +['"]?)`
	// word matches a value without quotes.
	word = `([^\s'"\\,;&\]}]+)`
	// jsonMember matches a secret in JSON, with its escapes.
	jsonMember = name + `" ?: ?"((?:[^"\\]|\\.)+)"`
	// user matches a URL from the end of its scheme to its password.
	user = `://[^\s:/@]*:`
)

// forms are the patterns of secrets. The first group of a pattern is the secret.
type forms struct {
	inText []*regexp.Regexp
	// inArgument applies to an argument after the preceding argument and a NUL. The end of an
	// argument is known, so its secret may contain spaces and quotes. The second group is the secret.
	inArgument []*regexp.Regexp
	harmless   *regexp.Regexp // the name of a key that is no secret
	username   *regexp.Regexp // the first group is the name of a user or a database
	address    *regexp.Regexp // a variable or a flag with a URL; the groups are its name and the path
	words      *regexp.Regexp // a part of a path that a person has chosen
	standIn    *regexp.Regexp // a reference to a variable, a statement's parameter, or the word in mqlab's own advice
}

func newForms() forms {
	return forms{
		inText: compile(
			user+`([^\s/]+)@`,
			user+`((?:[^\s/@'",]*[^\s/@'",\d#][^\s/@'",]*)?/[^\s@'",]*)@`, // a slash, but not after a port
			`(?:postgres\w*|amqps?|rediss?|mysql|mongodb[+\w]*)`+user+`([^\s@?'",]+)@`,
			`https?://([^\s:/@'",]+)@`,
			`\w:([^\s'"]+)@(?:tcp|unix)\(`,                      // a MySQL address in Go
			`/(?:services/T\w+/B\w+|api/webhooks/\d+)/([\w-]+)`, // the webhooks of Slack and Discord
			`[?&;](?:key|sig|[\w-]*signature)=`+word,
			`\b(?:bearer|authorization[=:] ?basic) `+word,
			`(?:--login`+gap+`|login[=:] ?['"]?)[^\s:'"]*:([^\s'"]+)`,
			`(?:^| )(?:-u|--user)[ =]['"]?[^\s:'"]+:([^\s'"]*[^\s'"\d][^\s'"]*)`, // as for curl, but not UID:GID
			`--[\w-]*`+name+gap+word,
			name+`(?: ?= ?|\\?": ?|: )\\?"([^"\\]+)`,
			jsonMember,
			`(?-i:(eyJ[\w-]+\.eyJ[\w-]+\.[\w-]*))`, // a JSON Web Token
			name+`(?:=| = |': )'([^'\\,\s][^']*)'`,
			name+`=(?:'\\')?'*`+word,
			`(?:password|token|api-key): '?`+word,
		),
		inArgument: compile(
			`\x00(?:--env=|--header=)?((?:[\w.-]*(?:`+name+`|_key)|(?-i:KEY))=)(.+)`,
			`(?:^--login\x00|\x00[\w-]*login=)([^:]*:)(.+)`,
			`^--[\w-]*`+name+`\x00()([^-].*)`,
		),
		harmless: regexp.MustCompile(`(?i)(routing|binding|partition|message|idempotency|dedupe?|primary)_key=`),
		username: regexp.MustCompile(`(?:(?:USER|USERNAME|_DB|DATABASE|DB_NAME)=|://)([\w-]+)(?:$|[:@])`),
		address:  regexp.MustCompile(`([\w.-]+)[=\x00]https?://[^/\s\x00]+/([^\s?#'",\x00]+)`),
		words:    regexp.MustCompile(`^(([A-Z]?[a-z]{2,15}|v\d+)([A-Z][a-z]{2,15})*([_.:-]|$))+$`),
		standIn:  regexp.MustCompile(`^(PASSWORD\W?$|` + Mask + `-\d+$|\$\{(env|broker)\.|(\$[\d#]+|\$\{?[A-Z_]+\}?|\?|%s)\)*$)`),
	}
}

func compile(patterns ...string) (all []*regexp.Regexp) {
	for _, p := range patterns {
		all = append(all, regexp.MustCompile("(?is)"+p))
	}
	return all
}

// hints has a part of every text that a pattern matches. The patterns are too slow for a
// program's whole output.
var hints = []string{
	"@", "pass", "pw", "secret", "token", "credential", "cookie", "auth", "key", "sig", "bearer", "login", "-u",
	"/services/", "/webhooks/", "eyj",
}

// span is the place of a secret in a text.
type span struct{ from, to int }

// find returns the places of the texts that look like secrets.
func (f forms) find(text string) (spans []span) {
	at := 0
	for line := range strings.Lines(text) {
		start := line[:min(len(line), 4*longest)]
		lower := strings.ToLower(start)
		if slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(lower, hint) }) {
			for _, p := range f.inText {
				for _, m := range p.FindAllStringSubmatchIndex(start, -1) {
					if !f.standsIn(line[m[2]:m[3]]) {
						spans = append(spans, span{at + m[2], at + m[3]})
					}
				}
			}
		}
		at += len(line)
	}
	return spans
}

// inPath returns the tokens in the path of a URL that a setting holds. Anyone who knows the address of a webhook
// can use it, so there even a short token counts.
func (f forms) inPath(setting string) (tokens []string) {
	for _, m := range f.address.FindAllStringSubmatch(setting, -1) {
		least := 20
		if strings.Contains(strings.ToLower(m[1]), "hook") {
			least = 8
		}
		plain := func(part string) bool { return len(part) < least || f.words.MatchString(part) }
		tokens = append(tokens, slices.DeleteFunc(strings.Split(m[2], "/"), plain)...)
	}
	return tokens
}

// standsIn reports whether a value only stands for a later value, as a template for messages does.
func (f forms) standsIn(value string) bool {
	return scenario.HasPlaceholder(value+"}") || f.standIn.MatchString(value) // a word ends before a brace
}
