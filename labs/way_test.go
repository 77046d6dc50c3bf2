package labs

import "testing"

func TestWay(t *testing.T) {
	const numbered, state = "order-{n}", string(ProbeState)
	reach := []string{"localhost:5432"}
	for name, c := range map[string]struct {
		message, send string
		test          *Test
		want          Way
	}{
		"a lab with steps":  {want: InPlace},
		"an image":          {message: numbered, test: &Test{Probe: state, Image: "shop"}, want: InExperiments},
		"a service":         {message: numbered, test: &Test{Probe: state, Compose: "shop"}, want: InExperiments},
		"a command":         {message: numbered, test: &Test{Probe: state}, want: InExperiments},
		"reach and a probe": {message: numbered, test: &Test{Probe: "file: done", Reach: reach}, want: InExperiments},
		"jobs on a server":  {send: "add {n}", test: &Test{Probe: state, Servers: []string{"redis"}}, want: InExperiments},
	} {
		sc := Scenario{Message: c.message, Send: c.send, Test: c.test}
		if got := sc.Way(); got != c.want {
			t.Errorf("%s: the way is %d, want %d", name, got, c.want)
		}
	}
}
