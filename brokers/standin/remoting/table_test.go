package remoting

import (
	"maps"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Every request, listed or unknown, is either served or refused with NotSupported, as the
// table says.
func TestTable(t *testing.T) {
	c := connect(t, standin.Options{})
	served := 0
	for _, code := range append(slices.Sorted(maps.Keys(requests())), 9999, 200050) {
		r := requests()[code]
		a := c.call(&wire.Frame{Code: code, Body: []byte("{}")})
		if refused := a.Code == wire.NotSupported; refused != (r.serve == nil) {
			t.Errorf("request %d %s: code %d, served here: %t", code, r.name, a.Code, r.serve != nil)
		}
		if r.serve != nil {
			served++
		}
	}
	if served < 20 {
		t.Errorf("%d requests are served", served)
	}
}
