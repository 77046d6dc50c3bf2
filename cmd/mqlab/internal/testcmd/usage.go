package testcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroup names the flags with a common purpose.
type flagGroup struct{ title, names string }

// firstFlags lists what a first test may need.
func firstFlags() []flagGroup {
	return []flagGroup{
		{"The message", "message sample messages-from request send"},
		{"The program's world", "broker server setup mock"},
		{"The test", "dry fail-fast ignore report"},
	}
}

// allFlags lists each flag of test.
func allFlags() []flagGroup {
	return []flagGroup{
		{"Messages and requests", "message sample messages-from request send next key header replace seed retry"},
		{"Their destination", "queue topic group exchange routing-key tag create partitions exclude"},
		{"The program and its servers", "broker env server copy setup mock reach disposable compose compose-file image login"},
		{"What to check", "probe invariant event ordered idempotency-key ignore ignore-events"},
		{"Your deployment", "assume instances stop stop-signal stop-grace"},
		{"Which faults run", "dry all fail-writes only skip fail-fast budget split"},
		{"Which failures count", "strict allow accept waive require-safe"},
		{"Time", "parallel timeout wait settle outage real-time no-quick-start"},
		{"Output", "verbose report html json junit sarif code no-lines runs help-all"},
		{"Saved tests", "config name shard"},
	}
}

// showFlags makes the help of a command list some groups of its flags, and end with a text.
func showFlags(c *cobra.Command, groups []flagGroup, end string) {
	const width = 100
	var text strings.Builder
	for _, group := range groups {
		flags := new(pflag.FlagSet) // keeps the order
		for name := range strings.FieldsSeq(group.names) {
			flags.AddFlag(c.Flags().Lookup(name))
		}
		text.WriteString("\n" + group.title + ":\n" + flags.FlagUsagesWrapped(width))
	}
	c.SetUsageTemplate("Usage:\n  {{.UseLine}}\n\nExamples:\n{{.Example}}\n{{" + strconv.Quote(text.String()+end) + "}}")
}

// showFullHelp answers --help-all.
func showFullHelp(c *cobra.Command) error {
	c.Long, c.Example = testHelp+"\n\n"+moreTestHelp+"\n\n"+testExitHelp(), testExamples+"\n"+moreTestExamples
	showFlags(c, allFlags(), "")
	return c.Help()
}

const testHelp = `test takes your unmodified program through crashes, errors, resends and second instances, and checks
that every message is handled exactly once. It finds the program's broker and queue by itself.

The program runs in a sandbox: it gets private copies of its PostgreSQL, MySQL, MongoDB, Redis and
files, and can reach no other server. Each fault is compared with a run of the same messages without
it.

Without a message or a command, test runs the tests in ` + ConfigFile + `; see mqlab init.`

const moreTestHelp = `With --request, test calls a web service. A request that has succeeded needs its row and its event.
A failed request needs both or neither.

With --send and --server, and without --queue or --topic, test takes the worker of any job queue through
the hazards. The clocks of the worker and of the servers skip the wait for a lease.

Each fault belongs to a hazard: crash, shutdown, connection, errors, instances, slow, workers, resend,
order, malformed, poison, hang, effects or broker. A fault that loses or repeats work is NOT SAFE. If
your deployment rules its hazard out, say so with --assume, and the failure becomes a condition of SAFE.
A program that a bad message only blocks gets a condition too. --strict makes conditions fail the test.

mqlab needs Linux and the permission to trace. Without them, it does not start the program.`

const testExamples = `  mqlab test --message '{"order_id": "order-{n}", "amount": 100}' -- python3 consumer.py
  mqlab test --sample sample.yaml -- ./orders
  mqlab test --request 'POST http://localhost:8080/pay' --message '{"order": "order-{n}"}' \
    --broker rabbitmq=auto -- python3 app.py
  mqlab test --server redis --send 'node add-job.js {n}' -- node worker.js`

const moreTestExamples = `  mqlab test --message 'order-{n}' --compose worker
  mqlab test --shard 1/4 --json shard-1.json
  mqlab test --fail-fast --budget 2m
  mqlab test --split 1/3 --json part-1.json`
