package footprint

import (
	"bytes"
	"encoding/gob"
	"fmt"

	"github.com/mqlab/mqlab/sandbox/store"
)

// saved is all that it takes to tell whether a message has its footprint.
type saved struct {
	Parts        map[TableID]savedPart
	Usual        map[TableID][]store.Row
	Free, Filled map[TableID]bool
	Transit      []TableID
}

type savedPart struct {
	Rows, BlankRows     int
	Values, BlankValues map[string]string
	Also                []TableID
	Unseen              map[string]bool
}

// Save encodes the footprint as it was learned, without what later messages have shown.
func (f *Footprint) Save() ([]byte, error) {
	learned := Learn(f.baseline)
	s := saved{Parts: map[TableID]savedPart{}, Usual: learned.usual, Free: learned.free, Filled: learned.filled, Transit: learned.transit}
	for p, pt := range learned.parts {
		s.Parts[p] = savedPart{
			Rows: pt.rows, BlankRows: pt.blank.rows, Values: pt.values, BlankValues: pt.blank.values, Also: pt.also, Unseen: pt.unseen,
		}
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(s); err != nil {
		return nil, fmt.Errorf("save the footprint: %w", err)
	}
	return data.Bytes(), nil
}

// Load decodes the result of Save. For exempt, see Baseline.
func Load(data []byte, exempt func(TableID, string) bool) (*Footprint, error) {
	s := saved{Free: map[TableID]bool{}}
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&s); err != nil {
		return nil, fmt.Errorf("load the footprint: %w", err)
	}
	f := &Footprint{baseline: Baseline{Exempt: exempt}, parts: map[TableID]*part{}, free: s.Free, usual: s.Usual, filled: s.Filled, transit: s.Transit}
	for p, pt := range s.Parts {
		f.parts[p] = &part{
			trace: trace{pt.Rows, pt.Values}, blank: trace{pt.BlankRows, pt.BlankValues},
			also: pt.Also, unseen: pt.Unseen, reached: map[string]bool{},
		}
	}
	return f, nil
}
