package role

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario"
)

// partConsumer makes the test binary run a consumer.
const partConsumer = "consumer"

// playConsumer runs a consumer process on an in-memory broker. The arguments are the labs
// folder, the store's folder and the fixture.
func playConsumer(ctx context.Context, args []string) int {
	c, err := scenario.NewCatalogue(labs.Files(), os.DirFS(args[0]), brokers.NewRegistry()).In(args[0])
	if err != nil {
		return fail(err)
	}
	lab, err := c.Load("rabbitmq/consumer-crash")
	if err != nil {
		return fail(err)
	}
	at, err := brokers.ParseAddress("amqp://127.0.0.1:5672")
	if err != nil {
		return fail(err)
	}
	f := lab.Fixtures[args[2]]
	b := &fakeBroker{queue: []handed{{m: brokers.Message{ID: f.Envelope.MessageID, Key: f.Envelope.AggregateID, Body: f.Body}}}}
	return Run(ctx, Options{Role: scenario.RoleConsumer, Lab: lab.ID, Store: args[1], Address: at, Catalogue: c,
		Registry: brokers.NewRegistry(b), Out: os.Stdout, Err: os.Stderr, Exit: os.Exit})
}

func fail(err error) int {
	fmt.Fprintln(os.Stderr, err)
	return ExitFailed
}

// command returns a command that runs the test binary as a helper process.
func command(t *testing.T, part string, args ...string) *exec.Cmd {
	t.Helper()
	c := exec.CommandContext(t.Context(), os.Args[0], args...)
	c.Env = append(os.Environ(), envPart+"="+part, "GORACE=atexit_sleep_ms=0", "GOCOVERDIR="+t.TempDir())
	return c
}
