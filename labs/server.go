package labs

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/gate/mock"
)

// Server is a server that runs during a test.
type Server struct {
	Port    int
	Command string
}

// ParseServer reads a text of the form PORT: COMMAND.
func ParseServer(text string) (Server, error) {
	number, command, _ := strings.Cut(text, ":")
	port, err := strconv.ParseUint(strings.TrimSpace(number), 10, 16)
	if command = strings.TrimSpace(command); err != nil || port == 0 || command == "" {
		return Server{}, fmt.Errorf("expected PORT: COMMAND, such as '6390: redis-server --port 6390', not %q", text)
	}
	return Server{Port: int(port), Command: command}, nil
}

func (c *checker) servers(t *Test) {
	for i, text := range t.Servers {
		_, err := ParseServer(text)
		c.refuse(err != nil, fmt.Sprintf("$.test.servers[%d]", i), "server: %v", err)
	}
}

func (c *checker) mocks(t *Test) {
	for i, text := range t.Mocks {
		_, err := mock.Parse(text)
		c.refuse(err != nil, fmt.Sprintf("$.test.mocks[%d]", i), "mock: %v", err)
	}
	for _, text := range t.Probes() {
		p, _ := ParseProbe(text) // reported elsewhere
		c.refuse(p.Kind == ProbeMock && t.Mocks == nil, "$.test.probe", "the probe %s requires a mock", ProbeMock)
	}
}
