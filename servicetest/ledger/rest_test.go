package ledger

import "testing"

func TestRestNeedsTwoQuietSamplesInARow(t *testing.T) {
	for name, c := range map[string]struct {
		samples []Sample
		want    bool
	}{
		"one sample":             {[]Sample{{}}, false},
		"two samples":            {[]Sample{{Awake: true}, {}, {}}, true},
		"a thread has woken":     {[]Sample{{}, {Awake: true}, {}}, false},
		"an open request":        {[]Sample{{}, {}, {Calling: true}}, false},
		"an ack on its way":      {[]Sample{{}, {}, {Unread: true}}, false},
		"a request between them": {[]Sample{{Requests: 1}, {Requests: 2}}, false},
	} {
		var m Meter
		for _, s := range c.samples {
			m.Add(s)
		}
		if got := m.Lasted(1); got != c.want {
			t.Errorf("%s: at rest = %t, want %t", name, got, c.want)
		}
	}
}
