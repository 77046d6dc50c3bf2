package store

import (
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/scenario"
)

func TestReadFileNamesTheExceededLimit(t *testing.T) {
	// Under the race detector, a table of the real size can take longer to fill than a seed may run.
	original := mostKept
	t.Cleanup(func() { mostKept = original })
	mostKept.rows = 2
	b := newBench(t, scenario.ProbeSQLite)
	b.unseen("CREATE TABLE orders AS VALUES (1), (2), (3)")
	b.must(os.WriteFile("orders.txt", nil, 0o600))
	b.must(os.Truncate("orders.txt", int64(mostKept.bytes)+1))
	for path, want := range map[string]string{
		b.address:    "orders has more than 2 rows or 256 MB",
		"orders.txt": "the file has more than 256 MB",
	} {
		var got error
		b.must(ReadFile(t.Context(), confine.View{}, path, func(_ string, _ Table, err error) { got = err }))
		if got == nil || !strings.Contains(got.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", path, got, want)
		}
	}
}
