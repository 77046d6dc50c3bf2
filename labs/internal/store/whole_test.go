package store

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/confine"
	"github.com/mqlab/mqlab/labs"
)

func TestReadFileNamesTheExceededLimit(t *testing.T) {
	b := newBench(t, labs.ProbeSQLite)
	b.unseen(fmt.Sprintf("CREATE TABLE orders AS WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s LIMIT %d) SELECT n FROM s", mostRows+1))
	b.must(os.WriteFile("orders.txt", nil, 0o600))
	b.must(os.Truncate("orders.txt", int64(mostKept.bytes)+1))
	for path, want := range map[string]string{
		b.address:    "orders has more than 200000 rows or 256 MB",
		"orders.txt": "the file has more than 256 MB",
	} {
		var got error
		b.must(ReadFile(t.Context(), confine.View{}, path, func(_ string, _ Table, err error) { got = err }))
		if got == nil || !strings.Contains(got.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", path, got, want)
		}
	}
}
