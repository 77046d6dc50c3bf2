package baseline

import (
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/secretname"
)

const (
	redacted = `"REDACTED"`
	literal  = `"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|` + "`[^`\n]*`"
	// secretName matches the end of a name for a secret, or for something that takes one.
	secretName = `(?i:(?:` + secretname.Word + `|pwd|login|authenticat|authoriz|hmac)\w*|(?:` + secretname.Password + `|auth|pass|creds)\b)`
)

var (
	// assignedSecret matches a string in an assignment such as `apiKey := "..."`. No setting tells the filter about it.
	assignedSecret = lazy.Regexp(`(` + secretName + `["'\])]*(?::? ?\w+ ?=|\s*(?:[:=]=?>?|,|\|\||\?\?| or ))\s*[bfr]?)(?:` + literal + `)`)
	// secretStatement matches a line that assigns to a secret, perhaps among other variables.
	secretStatement = lazy.Regexp(`^[\w\s.,$@]*` + secretName + `[\w\s.,]*:?=`)
	anyString       = lazy.Regexp(literal)
	keyMaterial     = lazy.Regexp(`[A-Za-z0-9+/]{60,}=*`)
	// token matches a string, a comma, a closing bracket, or an opening bracket with the name before it.
	token       = lazy.Regexp(literal + `|[,)\]}]|(?:\w+(?:\.(?:[nN]ew|of|create))?(?: *[:=]+ *)?)?[(\[{]`)
	takesSecret = lazy.Regexp(secretName)
	connects    = lazy.Regexp(`(?i)connect\w*\(`)
)

// hideSecrets returns consecutive lines of code without their secrets. hideKnown replaces those of the settings.
func hideSecrets(lines []string, hideKnown func(string) string) []string {
	code := hideArguments(strings.Join(lines, "\n"))
	lines = strings.Split(assignedSecret().ReplaceAllString(code, `$1`+redacted), "\n")
	for i, line := range lines {
		if secretStatement().MatchString(line) {
			line = anyString().ReplaceAllString(line, redacted)
		}
		lines[i] = keyMaterial().ReplaceAllString(hideKnown(line), "REDACTED")
	}
	return lines
}

// hideArguments hides every string in a call such as login("shop", "..."), because any of them may be the password.
// A call that opens a connection keeps its first argument, which is the address.
func hideArguments(code string) string {
	type bracket struct{ hides, hidesAfterComma bool }
	open := []bracket{{}}
	return token().ReplaceAllStringFunc(code, func(text string) string {
		switch inner := &open[len(open)-1]; text[len(text)-1] {
		case '(', '[', '{':
			open = append(open, bracket{inner.hides || takesSecret().MatchString(text), connects().MatchString(text)})
		case ')', ']', '}':
			open = open[:max(1, len(open)-1)]
		case ',':
			inner.hides = inner.hides || inner.hidesAfterComma
		default:
			if inner.hides {
				return redacted
			}
		}
		return text
	})
}
