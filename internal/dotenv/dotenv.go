// Package dotenv reads the file .env, which many programs load by themselves. Each language has its own dialect,
// so the parser skips a line that it does not know, and leaves a $ in a password alone.
package dotenv

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/mqlab/mqlab/internal/textfile"
)

// Read returns the variables of .env in the working directory, each as NAME=VALUE.
func Read() []string { return Parse(load()) }

// Mentions returns the variables of .env and also its lines, for a search that must miss nothing. A comment may
// hold a password too, and the program's dialect may take a value literally.
func Mentions() []string {
	text := load()
	texts := Parse(text)
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimPrefix(line, "export "), "="); ok {
			value, _, _ = strings.Cut(value, " #")
			line = strings.TrimSpace(name) + "=" + strings.Trim(strings.TrimSpace(value), `"'`)
		}
		texts = append(texts, line)
	}
	return texts
}

// largest bounds .env, in bytes.
const largest = 4 << 20

// Check returns an error if .env is too large to read. The secrets in such a file could not be hidden.
func Check() error {
	if info, err := os.Stat(".env"); err == nil && info.Mode().IsRegular() && info.Size() > largest {
		return fmt.Errorf(".env has more than %d bytes, which is the limit", largest)
	}
	return nil
}

func load() string {
	if info, err := os.Stat(".env"); err != nil || !info.Mode().IsRegular() { // a pipe would block
		return ""
	}
	text, _ := textfile.ReadBytes(".env", largest) // the program could not read it either, or Check has refused it
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))
}

// mostExpanded bounds the bytes that references add, because each line can double them. Further references stay as they are.
const mostExpanded = 256 << 10

// Parse returns the variables in a text, in their order. ${NAME} stands for an earlier variable, except in single quotes.
func Parse(text string) (variables []string) {
	line := regexp.MustCompile(`(?m)^\x{FEFF}?[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=` +
		`(?:[ \t]*"((?:\\.|[^"\\])*)"|[ \t]*'([^']*)'|(.*?)(?:[ \t]#.*)?$)`)
	unescape := strings.NewReplacer(`\"`, `"`, `\\`, `\`, `\n`, "\n")
	reference := regexp.MustCompile(`\$\{[\w.-]+\}`)
	earlier, room := map[string]string{}, mostExpanded
	expand := func(name string) string {
		value, known := earlier[name]
		if !known || len(value) > room {
			return name
		}
		room -= len(value)
		return value
	}
	for _, m := range line.FindAllStringSubmatch(text, -1) {
		value := reference.ReplaceAllStringFunc(unescape.Replace(m[2])+strings.TrimSpace(m[4]), expand) + m[3]
		variables, earlier["${"+m[1]+"}"] = append(variables, m[1]+"="+value), value
	}
	return variables
}
