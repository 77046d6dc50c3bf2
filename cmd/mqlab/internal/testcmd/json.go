package testcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// noteBrokenJSON follows a failed baseline run. Such a message is no usage error, because a program may expect it.
func (a *Tester) noteBrokenJSON(sc *scenario.Scenario) {
	for i, part := range sc.Parts() {
		name := "the message"
		if i > 0 {
			name = fmt.Sprint("later message ", i)
		}
		if why := jsonMistake(part.Message); why != "" {
			a.Note("  %s is not valid JSON: %s", name, why)
		}
	}
}

// jsonStart matches an object or an array, but not a text such as "[INFO] paid".
var jsonStart = lazy.Regexp(`^\s*(\{|\[\s*["'{[])`)

// jsonMistake says where a template that begins like JSON goes wrong, or returns "".
func jsonMistake(template string) string {
	// Each value is as long as its placeholder, so that the place is right for the user's own text.
	body := strings.NewReplacer(scenario.Placeholder, "123", scenario.UUIDPlaceholder, "abcd-1").Replace(template)
	var wrong *json.SyntaxError
	if !jsonStart().MatchString(body) || !errors.As(json.Unmarshal([]byte(body), new(json.RawMessage)), &wrong) {
		return ""
	}
	read := strings.TrimRight(body[:wrong.Offset], "\r\n")
	line, column := 1+strings.Count(read, "\n"), utf8.RuneCountInString(read[strings.LastIndex(read, "\n")+1:])
	return fmt.Sprintf("%v (line %d, column %d)", wrong, line, column)
}
