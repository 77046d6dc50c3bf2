package secret

import "github.com/mqlab/mqlab/internal/lazy"

var secretHeader = lazy.Regexp(`(?i)(` + name + `|jwt)$`)

// Header is Masked for the value of a message's header. A signature stays, because it is valid only for its own body.
func (f *Filter) Header(header, value string) string {
	if value != "" && !f.standsIn(value) && secretHeader().MatchString(header) {
		return Mask
	}
	return f.Masked(value)
}
