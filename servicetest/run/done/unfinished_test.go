package done

import (
	"testing"

	"github.com/mqlab/mqlab/servicetest/run/done/footprint"
)

func TestParkedMessageHasARecordBesideTheUsualOnes(t *testing.T) {
	payments := footprint.TableID{Store: "db", Name: "payments"}
	for place, want := range map[footprint.TableID]bool{payments: true, {Store: "db", Name: "parked"}: false, {Store: "unread"}: false} {
		left := remains{places: []footprint.TableID{payments, place}}
		if got := left.onlyIn([]footprint.TableID{payments}); got != want {
			t.Errorf("with a record in %v: got %t", place, got)
		}
	}
}
