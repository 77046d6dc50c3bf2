package source

import (
	"encoding/json"
	"fmt"
	"time"
)

// Names is a single name or a list of names.
type Names []string

func (n *Names) read(from Node) (wrong string) {
	list := from.Items
	if from.Kind != List {
		list = []Node{from}
	}
	if len(list) == 0 {
		return "the list of names is empty"
	}
	for _, item := range list {
		if !item.Scalar() {
			return "expected a name or a list of names, not " + item.What()
		}
		*n = append(*n, item.Text)
	}
	return ""
}

// Duration is a duration in Go syntax: 300ms, 2s.
type Duration time.Duration

// MaxDuration is more than any lab needs.
const MaxDuration = 24 * time.Hour

func (d *Duration) read(from Node) (wrong string) {
	v, err := time.ParseDuration(from.Text)
	inRange := v > 0 && v <= MaxDuration
	if err != nil || !inRange {
		return fmt.Sprintf("%q is not a duration such as 300ms or 2s, above zero and up to 24h", Printable(from.Text, '?'))
	}
	*d = Duration(v)
	return ""
}

// Std converts d to a time.Duration.
func (d Duration) Std() time.Duration { return time.Duration(d) }

// MarshalJSON writes the duration with its unit.
func (d Duration) MarshalJSON() ([]byte, error) { return json.Marshal(time.Duration(d).String()) }

// UnmarshalText reads a duration back from JSON.
func (d *Duration) UnmarshalText(b []byte) error {
	v, err := time.ParseDuration(string(b))
	*d = Duration(v)
	return err
}
