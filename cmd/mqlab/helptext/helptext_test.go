package helptext

import (
	"testing"

	"github.com/mqlab/mqlab/gate"
)

// Every checkpoint has a description.
func TestMeanings(t *testing.T) {
	t.Parallel()
	for _, cp := range gate.Checkpoints() {
		if meanings()[cp] == "" {
			t.Errorf("%s has no meaning", cp)
		}
	}
}
