package judge

import (
	"testing"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

func TestOnlyEvidenceMakesAJobUnacknowledged(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		work    history.Work
		pending string
		want    string
	}{
		"acknowledged":   {},
		"a later job":    {work: history.Work{Retaken: 1}},
		"schedules more": {work: history.Work{Retaken: 40, Readded: true}},
		"comes for ever": {work: history.Work{Retaken: 40}, want: "the queue has handed it to the worker 41 times"},
		"pending":        {pending: "jobs", want: "it is still pending in jobs when the worker has come to rest"},
	} {
		h := &history.History{Trials: make([]history.Trial, 1), Messages: []history.Message{{Number: "1", Work: c.work}}}
		r := run.Recording{History: h, Looks: []run.Look{{Pending: c.pending}}, Output: make([]map[string]*launch.Tail, 1)}
		var got string
		for _, m := range new(Judge).neverAcknowledged(&faultless{watched: r, varied: r}).Messages {
			got = m.Unacked
		}
		if got != c.want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
