package run

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
)

// recordingOf has the number of a message in a text, a key, a list, a UUID and the output.
func recordingOf(number int64) Recording {
	n, sc := fmt.Sprint(number), scenario.Scenario{Message: scenario.UUIDPlaceholder}
	id := string(sc.Generate("", number).Body)
	row := store.Row{Key: "order-" + n, Values: map[string]string{"id": id, "upper": strings.ToUpper(id)}}
	changes := compare.Changes{Numbers: []string{n}, Tables: compare.Tables{{Name: "orders"}: {After: []store.Row{row}}}}
	return Recording{
		History: &history.History{Trials: []history.Trial{{Shown: []history.Counts{{n: 1}}}}},
		Output:  []map[string]*launch.Tail{{"consumer": new(launch.Tail("paid " + n))}},
		Looks:   []Look{{Changes: changes}},
	}
}

func TestARecordingHasTheNumbersOfItsScript(t *testing.T) {
	const scripted, fresh = 500_000_001, 700_000_001
	reserved := 0
	n := numbers{sent: map[int64]int64{}, reserve: func(int64) (int64, error) {
		reserved++
		return fresh, nil
	}}
	for range 2 { // the seed, and then its message
		if sent, err := n.of(scripted); sent != fresh || err != nil || reserved != 1 {
			t.Fatalf("got %d after %d reservations: %v", sent, reserved, err)
		}
	}
	original := recordingOf(fresh)
	if diff := cmp.Diff(recordingOf(scripted).Looks, n.asScripted(original).Looks); diff != "" {
		t.Error(diff)
	}
	got := n.asScripted(original)
	if got.History.Trials[0].Shown[0]["500000001"] != 1 || string(*got.Output[0]["consumer"]) != "paid 500000001" {
		t.Errorf("the probe shows %v, and the output is %s", got.History.Trials[0].Shown, *got.Output[0]["consumer"])
	}
	if diff := cmp.Diff(recordingOf(fresh).Looks, original.Looks); diff != "" {
		t.Errorf("the original has changed: %s", diff)
	}
}
