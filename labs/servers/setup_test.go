package servers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/labs"
)

func TestErrorOfASetUp(t *testing.T) {
	for command, want := range map[string]string{
		`true "$SHOP_URL"`:                         "SHOP_URL: is not set",
		`true --url=${SHOP_DSN}`:                   "SHOP_DSN: is not set",
		`SHOP_URL=a; true "$SHOP_URL" $SHOP_FLAGS`: "<nil>",
		`[ -z "$SHOP_URL" ]`:                       "<nil>",
		`printf 'Error: no such table\n    at onError (a.js:1) {\n  errno: 1\n}\n'; false`: "exit status 1: Error: no such table ... }",
	} {
		g := new(Group)
		err := g.Start(t.Context(), &labs.Test{Setup: command}, time.Minute)
		g.Stop()
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: the error is %v, want %s", command, err, want)
		}
	}
}
