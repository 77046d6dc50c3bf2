package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/observe/mock"
)

// Server is a server that runs during a test.
type Server struct {
	Name    string // the short form, such as redis; empty if the user gives the command
	Port    int    // the port to which programs connect
	Command string
	// Settings follow the short form of a database, each as NAME=VALUE.
	Settings string
}

// PortPlaceholder stands for a free port in the command of a server.
const PortPlaceholder = "{port}"

// ParseServer reads a short form, or a text of the form PORT: COMMAND.
func ParseServer(text string) (Server, error) {
	name, settings, _ := strings.Cut(strings.TrimSpace(text), " ")
	if port := map[string]int{"redis": 6379, "postgres": 5432, "mysql": 3306, "mongodb": 27017, "nats": 4222, "sqs": 9324}[name]; port != 0 {
		for setting := range strings.FieldsSeq(settings) {
			if name == "nats" || name == "sqs" || strings.Index(setting, "=") < 1 {
				return Server{}, fmt.Errorf("%s cannot take %q; a database takes settings such as 'postgres wal_level=logical'", name, setting)
			}
		}
		return Server{Name: name, Port: port, Settings: settings}, nil
	}
	number, command, _ := strings.Cut(text, ":")
	port, err := strconv.ParseUint(strings.TrimSpace(number), 10, 16)
	if command = strings.TrimSpace(command); err != nil || port == 0 || command == "" {
		return Server{}, fmt.Errorf("expected redis, postgres, mysql, mongodb, nats, sqs, or PORT: COMMAND, "+
			"such as '6390: redis-server --port {port}', not %q", text)
	}
	return Server{Port: int(port), Command: command}, nil
}

func (c *checker) servers(t *Test) {
	for i, text := range t.Servers {
		_, err := ParseServer(text)
		c.refuse(slices.Contains(t.Servers[:i], text), fmt.Sprintf("$.test.servers[%d]", i), "server: %q is named twice", text)
		c.refuse(err != nil, fmt.Sprintf("$.test.servers[%d]", i), "server: %v", err)
	}
}

func (c *checker) mocks(t *Test) {
	c.refuse(slices.Contains(t.KeyNames, ""), "$.test.idempotency-keys", "the name of an idempotency key must not be empty")
	for i, text := range t.Mocks {
		_, err := mock.Parse(text)
		c.refuse(err != nil, fmt.Sprintf("$.test.mocks[%d]", i), "mock: %v", err)
	}
	for _, text := range slices.Concat(t.Probes(), t.Invariants) {
		p, _ := ParseProbe(text) // reported elsewhere
		c.refuse(p.Kind == ProbeMock && t.Mocks == nil, "$.test.probe", "the probe %s requires a mock", ProbeMock)
	}
}
