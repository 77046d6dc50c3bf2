package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/testreport"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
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

// adviseOnMessage follows a baseline run in which a message has arrived, and has proved nothing.
func (a *Tester) adviseOnMessage(t *testreport.Test) {
	sc := &t.Lab.Scenario
	if sc.Message == "" || sc.Request() != "" || t.Findings[0].Outcome != evidence.Inconclusive {
		return
	}
	if slices.ContainsFunc(t.History.State.Gaps, func(g history.Gap) bool { return g.Unread && g.Counts }) {
		return // another message would not make that place readable
	}
	driver, err := products.DriverOf(t.Lab.Product)
	if err != nil {
		return
	}
	from := []string{"--" + sc.Destination.Kind(), sc.Destination.Name()}
	if binding, isAlias := message.OfAlias(sc.Destination.Queue); isAlias {
		from = binding.Flags()
	}
	a.Note("  if the handler needs another body or a --header, test with real messages from your development broker:")
	a.Note("    mqlab record --broker %s://localhost:%d %s", driver.Scheme(), products.ProtocolOf(t.Lab.Product).Port, source.Shell(from...))
}
