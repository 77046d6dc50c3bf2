package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/labs"
)

// readMessage reads the file of --message, and turns the text of --replace into a placeholder.
func (f *testFlags) readMessage() error {
	if file, ok := strings.CutPrefix(f.message, "@"); ok {
		b, err := os.ReadFile(file)
		if err != nil {
			return exit.Usagef("--message: %w", err)
		}
		f.message = string(b)
	}
	if f.replace == "" {
		return nil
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
	return nil
}
