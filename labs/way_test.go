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
		"a lab with steps":        {want: InPlace},
		"no sandbox":              {message: numbered, test: &Test{Probe: state}, want: InPlace},
		"an image, no sandbox":    {message: numbered, test: &Test{Probe: state, Image: "shop"}, want: InPlace},
		"an image":                {message: numbered, test: &Test{Sandbox: true, Probe: state, Image: "shop"}, want: InContainers},
		"a service":               {message: numbered, test: &Test{Sandbox: true, Probe: state, Compose: "shop"}, want: InContainers},
		"a command":               {message: numbered, test: &Test{Sandbox: true, Probe: state}, want: InExperiments},
		"a probe":                 {message: numbered, test: &Test{Sandbox: true, Probe: "file: done"}, want: InExperiments},
		"reach":                   {message: numbered, test: &Test{Sandbox: true, Probe: state, Reach: reach}, want: InExperiments},
		"reach and a probe":       {message: numbered, test: &Test{Sandbox: true, Probe: "file: done", Reach: reach}, want: InOneWorld},
		"reach and events":        {message: numbered, test: &Test{Sandbox: true, Probe: state, Events: []string{"file: out"}, Reach: reach}, want: InOneWorld},
		"reach and a fixed body":  {message: "order", test: &Test{Sandbox: true, Probe: "file: done", Reach: reach}, want: InExperiments},
		"jobs on a server":        {send: "add {n}", test: &Test{Sandbox: true, Probe: state, Servers: []string{"redis"}}, want: InExperiments},
		"jobs on the user's host": {send: "add {n}", test: &Test{Sandbox: true, Probe: state, Reach: reach}, want: InOneWorld},
	} {
		sc := Scenario{Message: c.message, Send: c.send, Test: c.test}
		if got := sc.Way(); got != c.want {
			t.Errorf("%s: the way is %d, want %d", name, got, c.want)
		}
	}
}
