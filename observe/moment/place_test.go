package moment

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func query(text string, numbers ...string) Moment {
	return Moment{Verb: "send", Target: "127.0.0.1:5432", Text: text, Numbers: numbers}
}

func TestFinder(t *testing.T) {
	t.Parallel()
	line := []Moment{{Verb: Delivery}, {Verb: "write", Target: "a.db-wal", Provisional: true}, {Verb: "write", Target: "log", Text: "ack follows"},
		query("COMMIT"), {Verb: "create", Target: "out/order-17"}, query("COMMIT"), {Verb: Ack}, {Verb: Publish, Target: "receipts", Late: true}}
	for place, want := range map[Place]int{
		{Pattern: Delivery}: 0, {Pattern: Any}: 2, {Pattern: "commit"}: 3, {Pattern: "COMMIT", Nth: 2}: 5, {Pattern: "COMMIT", Nth: 3}: -1,
		{Pattern: "create */order-4711"}: 4, {Pattern: "COMMIT", Since: "create"}: 5, {Pattern: Ack}: 6, {Pattern: Any, Late: true}: 7, {Pattern: "(\xff"}: -1,
	} {
		if got := slices.IndexFunc(line, place.Finder()); got != want {
			t.Errorf("%+v is moment %d, want %d", place, got, want)
		}
	}
}

func TestAPollingThreadDoesNotShiftAPlace(t *testing.T) {
	t.Parallel()
	place := PlaceOf([]Moment{query("INSERT 17", "17"), query("COMMIT")}, 1)
	if got := slices.IndexFunc([]Moment{query("SELECT"), query("COMMIT"), query("INSERT 18", "18"), query("COMMIT")}, place.Finder()); got != 3 {
		t.Errorf("%+v is moment %d, want 3", place, got)
	}
}

func TestEveryMomentIsFoundByItsPlace(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	words := []string{"", "ack", "COMMIT", "SELECT *", "17", "a.b", "deadbeef", "tmp", "(", "é", "#", " ", "\xff", strings.Repeat("g", 52)}
	text := func() string {
		return words[random.IntN(len(words))] + words[random.IntN(len(words))] + words[random.IntN(len(words))]
	}
	for range 300 {
		line := []Moment{{Verb: Ack}}
		for range 4 {
			line = append(line, query(text()), Moment{Verb: "write", Target: text(), Text: text(), Numbers: []string{"17"}})
		}
		for i := range line {
			if got := slices.IndexFunc(line, PlaceOf(line, i).Finder()); got != i {
				t.Fatalf("%q as %+v is moment %d, want %d", line[i], PlaceOf(line, i), got, i)
			}
		}
	}
}
