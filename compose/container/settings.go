package container

import (
	"fmt"
	"os"
	"strings"

	"github.com/mqlab/mqlab/internal/textfile"
)

// Settings returns the texts from which the stack's services may get a secret: arguments, and
// variables as NAME=VALUE. The content of a Compose secret counts as the variable SECRET.
func (s *Stack) Settings() []string { return s.settings }

func (p project) settings() (texts []string) {
	for _, name := range append(p.dependencies(), p.tested) {
		o := child(p.services(), name)
		variables, _ := o["environment"].(object)
		for variable, value := range variables {
			if value != nil {
				texts = append(texts, variable+"="+unescape(fmt.Sprint(value)))
			}
		}
		for _, line := range []any{o["entrypoint"], o["command"]} {
			for _, word := range append(items(line), line) {
				if text, ok := word.(string); ok {
					texts = append(texts, unescape(text))
				}
			}
		}
		for _, use := range items(o["secrets"]) {
			if long, ok := use.(object); ok {
				use = long["source"]
			}
			texts = append(texts, "SECRET="+p.secret(fmt.Sprint(use)))
		}
	}
	return texts
}

// secret returns the content of a Compose secret, or "" if this user cannot read the secret.
func (p project) secret(name string) string {
	o, _ := child(p.file, "secrets")[name].(object)
	if variable, ok := o["environment"].(string); ok {
		return os.Getenv(variable)
	}
	file, _ := o["file"].(string)
	if special(unescape(file)) { // a pipe gives its content only once
		return ""
	}
	content, _ := textfile.ReadBytes(unescape(file), textfile.Small)
	return strings.TrimSpace(string(content))
}
