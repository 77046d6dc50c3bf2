package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/labs"
)

// readBody sets f.body. It reads the file of --message only once, because the file may be a pipe.
func (f *testFlags) readBody() (err error) {
	if f.body != "" {
		return nil
	}
	if f.body, err = bodyOf(f.message); err != nil {
		return exit.Usagef("--message: %w", err)
	}
	return nil
}

// readMessage reads the file of --message, and turns the text of --replace into a placeholder.
func (f *testFlags) readMessage() error {
	if err := f.readBody(); err != nil {
		return err
	}
	f.message = f.body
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
