//go:build linux

package sandbox

import (
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestReuseKeepsTheSetUpAndNothingAfterIt(t *testing.T) {
	t.Parallel()
	const orders = "postgres://shop@localhost/orders: "
	test := scenario.Test{Servers: []string{"postgres"}, Setup: `psql postgres://shop@localhost/orders -c "CREATE TABLE paid AS SELECT 'set-up' AS id" && touch made`}
	w := openWorld(t, configOf(test))
	must(t, w.Mark(t.Context()))
	w.write(orders + "INSERT INTO paid VALUES ('search')")
	w.write("redis://localhost: SET lock search")
	w.expect("exec: touch lock && ls lock made", "lock made")

	must(t, w.Reuse(t.Context(), configOf(test)))
	w.expect(orders+"SELECT id FROM paid", "set-up")
	w.expect("exec: redis-cli DBSIZE", "0")
	w.expect("exec: ls | grep -x -e lock -e made", "made")
}
