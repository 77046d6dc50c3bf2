package gate

import (
	"os"
	"os/exec"
	"slices"
	"testing"
)

// The Python client waits only at the requested checkpoints, and exits when the gate closes.
func TestPythonClient(t *testing.T) {
	python, err := exec.LookPath("python3")
	if err != nil {
		t.Skip("no Python is installed: apt-get install python3")
	}
	const program = `
from mqlab_gate import Gate
gate = Gate()
for order in ("order-1", "order-2"):
    gate.reach("after-claim", order)
    gate.reach("after-commit", order)
`
	for name, tt := range map[string]struct {
		gate bool
		do   func(*Server, *Guest, Arrival)
		came []string
		exit int
	}{
		"passes":         {true, func(_ *Server, g *Guest, a Arrival) { g.Decide(a.N, Pass) }, []string{"order-1", "order-2"}, 0}, //nolint:errcheck // the exit code is checked instead
		"loses its gate": {true, func(s *Server, _ *Guest, _ Arrival) { s.end() }, []string{"order-1"}, ExitGateLost},
		"has no gate":    {false, nil, nil, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := Listen(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			var came []string
			g := &Guest{Stop: []Checkpoint{AfterClaim}, Gone: func() {}}
			g.Came = func(a Arrival) {
				came = append(came, a.Message)
				tt.do(s, g, a)
			}
			c := exec.CommandContext(t.Context(), python, "-B", "-c", program)
			c.Env = append(os.Environ(), "PYTHONPATH=.")
			if tt.gate {
				c.Env = append(c.Env, s.Expect(g)...)
			}
			out, err := c.CombinedOutput()
			if code := c.ProcessState.ExitCode(); code != tt.exit {
				t.Errorf("ended with %d, want %d: %v\n%s", code, tt.exit, err, out)
			}
			if err := s.Close(); err != nil { // its readers have ended
				t.Error(err)
			}
			if !slices.Equal(came, tt.came) {
				t.Errorf("came with %q, want %q", came, tt.came)
			}
		})
	}
}
