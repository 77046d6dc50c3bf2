package testcmd

import (
	"strings"

	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/observe/mock"
)

// adviseOnMocks prints a mapping for each request without an answer. The default answer matters only if it was not enough.
func (a *Tester) adviseOnMocks(misses []mock.Miss, failed bool) {
	for _, m := range misses {
		m.File = strings.TrimPrefix(m.File, container.HostFiles)
		switch {
		case m.Unsupported != "":
			a.Note("  %s gave a 404 for %s %s, because of its mapping in %s", m.Service, m.Method, m.Path, strings.TrimPrefix(m.Unsupported, container.HostFiles))
			continue
		case m.File != "":
			a.Note("  %s has no answer for %s %s, and gave a 404; fill in this mapping, and add it to %s:", m.Service, m.Method, m.Path, m.File)
		case failed:
			a.Note("  %s has answered %s %s with {}; if the program needs more, fill in this mapping, and pass its file as --mock %[1]s=FILE:",
				m.Service, m.Method, m.Path)
		default:
			continue
		}
		a.Note("    %s", m.Mapping())
	}
}
