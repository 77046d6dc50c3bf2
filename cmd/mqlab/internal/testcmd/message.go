package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/labs"
)

// readMessage reads the file of --message, and turns the text of --replace into a placeholder.
func (f *testFlags) readMessage() (err error) {
	if f.message, err = bodyOf(f.message); err != nil {
		return exit.Usagef("--message: %w", err)
	}
	if f.replace == "" {
		return f.completeNext(strings.Clone)
	}
	if f.message == "" {
		return exit.Usagef("--replace requires --message")
	}
	template, err := labs.TemplateFor(f.message, f.replace)
	if err != nil {
		return exit.Usagef("--replace: %w", err)
	}
	replace := strings.NewReplacer(f.replace, template).Replace
	f.message, f.key, f.seed, f.request = replace(f.message), replace(f.key), replace(f.seed), replace(f.request)
	f.headers, f.replace = slices.Clone(f.headers), ""
	for i, header := range f.headers {
		f.headers[i] = replace(header)
	}
	return f.completeNext(replace)
}

// bodyOf returns the content of @FILE, or any other text as it is.
func bodyOf(text string) (string, error) {
	file, named := strings.CutPrefix(text, "@")
	if !named {
		return text, nil
	}
	b, err := os.ReadFile(file)
	return string(b), err
}
