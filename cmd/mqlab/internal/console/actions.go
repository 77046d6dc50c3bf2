package console

import (
	"io"
	"os"

	"github.com/mqlab/mqlab/internal/lazy"
)

func inActions() bool { return os.Getenv("GITHUB_ACTIONS") == "true" }

// runnerCommand matches the two ways in which a command for GitHub's runner begins.
var runnerCommand = lazy.Regexp(`(?m)(##)(\[)|^([\s\pZ]*:)(:)`)

// forText returns a writer on which the program's output and its quoted source cannot give commands to GitHub's runner.
func forText(w io.Writer) io.Writer {
	if inActions() {
		return inert{w}
	}
	return w
}

type inert struct{ to io.Writer }

func (w inert) Write(text []byte) (int, error) {
	if _, err := w.to.Write(runnerCommand().ReplaceAll(text, []byte("$1$3 $2$4"))); err != nil {
		return 0, err
	}
	return len(text), nil
}
