package baseline

import (
	"slices"
	"strconv"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestPeriodicJobIsOneUnitAndARelayStaysOnThePath(t *testing.T) {
	const job, relay = "INSERT INTO copies", "DELETE FROM outbox"
	var idle moment.Line
	for i := range 10 {
		idle = append(idle, statement(job, "1"), statement(relay, strconv.Itoa(i)))
	}
	jobs := periodicJobsIn(idle, func(moment.Moment) bool { return false })

	own := statement(job, "17")
	own.Own = true
	path := moment.Line{{Verb: moment.Delivery, Numbers: []string{"17"}}, statement(job, "1"), own, statement(relay, "17"), own}
	var got []bool
	for _, m := range jobs.mark(path, 1) {
		got = append(got, m.Background)
	}
	if want := []bool{false, true, false, false, true}; !slices.Equal(got, want) {
		t.Errorf("the background is %v, want %v", got, want)
	}
}
