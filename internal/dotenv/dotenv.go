// Package dotenv reads the file .env, which many programs load by themselves.
package dotenv

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/sirupsen/logrus"

	"github.com/mqlab/mqlab/internal/textfile"
)

// Read returns the variables of .env in the working directory, each as NAME=VALUE.
func Read() []string { return parse(load()) }

// Mentions returns the variables of .env and also its lines, for a search that must miss nothing. A comment may
// hold a password too, and the program's dialect may take a value literally.
func Mentions() []string {
	text := load()
	texts := parse(text)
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
	f, _ := textfile.Read(".env", largest) // the program could not read it either, or Check has refused it
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(f.Data))
}

// parse returns the variables in a text, sorted by name. The dialect is that of Docker Compose, except that only
// ${NAME} is a reference: most other loaders leave the $ in a password alone.
func parse(text string) (variables []string) {
	const dollar = "\x00" // no variable can hold it
	text = strings.NewReplacer("${", "${", "$", dollar).Replace(text) + "\n"
	logrus.SetOutput(io.Discard) // the library warns of each unset variable
	values, err := dotenv.UnmarshalWithLookup(text, os.LookupEnv)
	if err != nil { // a line in another dialect must not hide the later ones
		earlier := func(name string) (string, bool) { value, found := values[name]; return value, found }
		for line := range strings.Lines(text) {
			single, _ := dotenv.UnmarshalWithLookup(line, earlier) // empty for such a line
			maps.Copy(values, single)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		variables = append(variables, name+"="+strings.ReplaceAll(values[name], dollar, "$"))
	}
	return variables
}
