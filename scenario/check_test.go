package scenario

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/scenario/source"
)

// mistake breaks a valid scenario by replacing from with to. place is the text expected under the
// caret.
type mistake struct{ from, to, want, place string }

func TestCheckRefuses(t *testing.T) {
	t.Parallel()
	const good = `summary: a scene
destination: {queue: orders}
messages: [order-1001, order-1002]
consumer: {design: transactional-dedupe}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-a, role: consumer, background: true}
  - {name: consumer-b, role: consumer}
  - {name: inspect-db}
`
	const b = "{name: consumer-b, role: consumer}"
	refuses(t, good, map[string]mistake{
		"no summary":                          {"summary: a scene", "summary: ' '", "summary is missing", "' '"},
		"no destination":                      {"destination: {queue: orders}\n", "", "destination.queue is missing", ""},
		"a capability":                        {"steps:", "requires: [durabel]\nsteps:", `no capability is named "durabel"; did you mean "durable"?`, "durabel"},
		"no steps":                            {good[strings.Index(good, "steps:"):], "steps: []\n", "at least one step", "["},
		"a step's name":                       {b, "{name: Consumer_B, role: consumer}", "kebab-case", "Consumer_B"},
		"a step's name that is a path":        {b, "{name: ../b, role: consumer}", "kebab-case", "../b"},
		"a step's name that is long":          {b, "{name: " + strings.Repeat("b", 65) + ", role: consumer}", "longer than 64", "bbbb"},
		"the report's name":                   {b, "{name: assert, role: consumer}", "assert.out.txt", "assert"},
		"two steps of one name":               {"consumer-b", "consumer-a", `a second step is named "consumer-a"`, "consumer-a"},
		"a role":                              {b, "{name: consumer-b, role: consumr}", `no role is named "consumr"; did you mean "consumer"?`, "consumr"},
		"a step that is no role":              {b, "{name: consumer-b}", `no role is named "consumer-b"`, "consumer-b"},
		"role and inspect":                    {b, "{name: consumer-b, role: consumer, inspect: broker}", "role, command, inspect and broker are mutually exclusive", "name"},
		"what is inspected":                   {b, "{name: consumer-b, inspect: queue}", "inspect must be broker", "queue"},
		"a design":                            {"design: transactional-dedupe", "design: transactional-dedup", `no design is named "transactional-dedup"; did you mean "transactional-dedupe"?`, "transactional-dedup"},
		"a design of a step":                  {b, "{name: consumer-b, role: consumer, consumer: {design: memory}}", `no design is named "memory"`, "memory"},
		"a dedupe key":                        {"design: transactional-dedupe", "key: messageID", `did you mean "messageId"?`, "messageID"},
		"a store's name":                      {"design: transactional-dedupe", "store: ../orders", "store must be in kebab-case", "../orders"},
		"a consumer's name":                   {"design: transactional-dedupe", "name: C 1", "name must be in kebab-case", "C 1"},
		"a prefetch":                          {"design: transactional-dedupe", "prefetch: -1", "prefetch must be a whole number from 1 to 65535", "-1"},
		"a heartbeat in parts of a second":    {"design: transactional-dedupe", "heartbeat: 1500ms", "heartbeat must be a duration from 1s to 18h12m15s in steps of 1s, not 1500ms", "1500ms"},
		"a prefetch that is too large":        {"design: transactional-dedupe", "prefetch: 65536", "prefetch must be a whole number from 1 to 65535", "65536"},
		"a consumer's settings in a producer": {"{name: producer}", "{name: producer, consumer: {name: c}}", "consumer settings require a consumer step", "name"},
		"a producer's settings in a consumer": {b, "{name: consumer-b, role: consumer, producer: {transient: true}}", "producer settings require a producer step", "transient"},
		"a delay at another place":            {b, "{name: consumer-b, command: [./mine], halt: {at: before-ack, delay: 1s}}", "delay requires at: after-delivery or after-ack", "1s"},
		"a write after the ack":               {b, "{name: consumer-b, command: [./mine], halt: {at: after-ack, write: 1}}", "write must be positive and requires at: after-delivery", "at"},
		"until in a producer":                 {"{name: producer}", "{name: producer, until: {received: 1}}", "until requires a consumer step", "received"},
		"until nothing":                       {b, "{name: consumer-b, role: consumer, until: {received: 0}}", "until.received must be at least 1", "0"},
		"a probe":                             {b, "{name: consumer-b, command: [./mine]}\n  - {name: look, inspect: ledger.db}", "a probe is FILE: SELECT key", "ledger.db"},
		"while-running in a consumer":         {b, "{name: consumer-b, role: consumer, while-running: true}", "requires an inspecting step", "true"},
		"a store in a consumer":               {b, "{name: consumer-b, role: consumer, store: orders}", "store requires an inspect-db step", "orders"},
		"an unused store":                     {"{name: inspect-db}", "{name: inspect-db, store: other}", `no step writes to the store "other"`, "name"},
		"a producer's design":                 {"{name: producer}", "{name: producer, producer: {design: outbx}}", `no producer's design is named "outbx"; did you mean "outbox"?`, "outbx"},
		"a relay's id":                        {"{name: producer}", "{name: relay, producer: {relay-id: new}}", `no relay-id is named "new"`, "new"},
		"a producer that never commits":       {"{name: producer}", "{name: producer, halt: {at: before-commit}}", "a producer never passes before-commit", "before-commit"},
		"a header without a text":             {"messages: [order-1001, order-1002]", "message: 'm-{n}'\nheaders: [event-id]", "a header must be NAME=TEXT on a single line", "event-id"},
		"a password in a seed":                {"steps:", "seed: 'postgres://me:secret@host/db: SELECT 1'\nsteps:", "would be kept with every run", "'postgres://me:secret@host/db: SELECT 1'"},
		"a position of a queue":               {"{name: inspect-db}", "{name: back, broker: rewind}", "rabbitmq deletes acknowledged messages", "rewind"},
		"no messages":                         {"messages: [order-1001, order-1002]\n", "", "the producer has no messages", "name"},
		"no messages, in brackets":            {"[order-1001, order-1002]", "[]", "the producer has no messages", "name"},

		"settings of a broker without them": {b, "{name: s, broker: set, settings: [a=b]}", "rabbitmq cannot change settings at run time", "set"},
		"set without settings":              {b, "{name: s, broker: set}", "settings and broker: set require each other", "name"},
		"settings of a kill":                {b, "{name: s, broker: kill, settings: [a=b]}", "settings and broker: set require each other", "["},
		"unsupported tools":                 {b, "{name: inspect-tools}", "inspect-tools is not supported for rabbitmq", "name"},
		"an output":                         {b, "{name: read-output}", "requires a destination with an output", "name"},
		"a setting":                         {b, "{name: s, broker: set, settings: [a]}", "a setting must be NAME=VALUE", "a]"},
		"settings of a consumer":            {b, "{name: consumer-b, role: consumer, settings: [a=b]}", "settings requires broker: set", "["},
		"a design of another broker":        {"{name: producer}", "{name: producer, producer: {design: transactional}}", "rabbitmq has no transactional (half) messages", "transactional"},
		"a pause without an end":            {b, "{name: p, broker: pause}", "the broker is never resumed", "pause"},
		"a disconnect without an end":       {b, "{name: off, broker: disconnect}", "the broker is never connected again", "disconnect"},
		"a connect of what is connected":    {b, "{name: on, broker: connect}", "connect: the broker is running at this point", "connect"},
		"a kill of what is off":             {b, "{name: off, broker: disconnect}\n  - {name: k, broker: kill}\n  - {name: on, broker: connect}", "kill: the broker is off the network at this point", "kill"},

		"a sink that nobody calls": {"steps:", "sink: {idempotent: true}\nsteps:", "no consumer's design calls the sink", "idempotent"},
		"a step called sink":       {b, "{name: sink, role: consumer}", `a step cannot be named "sink"`, "sink"},

		"no checkpoint":              {b, "{name: consumer-b, role: consumer, halt: {message: order-1001}}", "halt requires `at`, such as `at: before-ack`", "message"},
		"a design's checkpoint":      {b, "{name: consumer-b, role: consumer, consumer: {design: no-dedupe}, halt: {at: after-claim}}", "the design no-dedupe never passes after-claim; its checkpoints are after-delivery", "after-claim"},
		"a producer's checkpoint":    {"{name: producer}", "{name: producer, halt: {at: before-ack}}", "a producer never passes before-ack", "before-ack"},
		"a consumer's checkpoint":    {b, "{name: consumer-b, role: consumer, halt: {at: before-publish}}", "never passes before-publish", "before-publish"},
		"a fault where none is":      {"{name: setup}", "{name: setup, halt: {at: before-ack}}", "the role setup has no checkpoints", "before-ack"},
		"a fault of an inspection":   {"{name: inspect-db}", "{name: inspect-now, inspect: broker, halt: {at: before-ack}}", "a step without a role has no checkpoints", "before-ack"},
		"a message":                  {b, "{name: consumer-b, role: consumer, halt: {at: before-ack, message: order-1003}}", `no message of this scenario is named "order-1003"`, "order-1003"},
		"an arrival":                 {b, "{name: consumer-b, role: consumer, halt: {at: before-ack, arrival: -1}}", "arrivals count from 1", "-1"},
		"a way to halt":              {b, "{name: consumer-b, role: consumer, halt: {at: before-ack, how: kil}}", `no way to halt is named "kil"; did you mean "kill"?`, "kil"},
		"a producer that fails":      {"{name: producer}", "{name: producer, fail: {at: before-publish}}", "fail requires a consumer", "at"},
		"failing less than once":     {b, "{name: consumer-b, role: consumer, fail: {at: before-ack, times: -2}}", "times must be between 1 and 999, not -2", "-2"},
		"a hold without end":         {b, "{name: consumer-b, role: consumer, hold: {at: before-ack}}", "can never end", "at"},
		"a freeze without end":       {b, "{name: consumer-b, role: consumer, freeze: {at: before-ack}}", "can never end", "at"},
		"a freeze with a halt":       {b, "{name: consumer-b, role: consumer, freeze: {at: before-ack}, halt: {at: after-ack}}", "can never end", "at"},
		"waiting for one's own end":  {b, "{name: consumer-b, role: consumer, hold: {at: before-ack, until: {step: consumer-b, exit: any}}}", "waits for its own end", "step"},
		"waiting for one's own done": {b, "{name: consumer-b, role: consumer, halt: {at: before-ack, when: {step: consumer-b, status: done}}}", "waits for its own end", "step"},
		"waiting for what comes after it": {"{name: producer}", "{name: producer, hold: {at: before-publish, until: {step: consumer-b, checkpoint: before-ack}}}",
			`"consumer-b" starts only after "producer" has ended`, "step"},
		"holding back a consumer's end": {b, "{name: consumer-b, role: consumer, hold: {at: before-ack, until: {step: consumer-a, exit: any}}}", "keeps the destination from draining", "step"},
		"holding back an inspection": {b, "{name: consumer-b, role: consumer, background: true, hold: {at: before-ack, until: {step: inspect-db, exit: any}}}",
			`"inspect-db" starts only after "consumer-b" has ended`, "step"},
		"freezing until an inspection": {b, "{name: consumer-b, role: consumer, background: true, freeze: {at: before-ack, until: {step: inspect-db, exit: any}}}",
			`"inspect-db" starts only after "consumer-b" has ended`, "step"},
		"two writers": {b, "{name: consumer-b, role: consumer, hold: {at: before-commit, until: {step: consumer-a, checkpoint: before-ack}}}",
			`before-commit is inside the transaction, and "consumer-a" can write to the same store`, "before-commit"},
		"two writers, frozen": {b, "{name: consumer-b, role: consumer, freeze: {at: after-claim, until: {step: consumer-a, exit: any}}}", "would wait for the lock", "after-claim"},

		"after itself":             {b, "{name: consumer-b, role: consumer, after: {step: consumer-b, exit: any}}", "the step would wait for itself", "consumer-b"},
		"after a later one":        {b, "{name: consumer-b, role: consumer, after: {step: inspect-db, exit: any}}", `the step would wait for "inspect-db", which comes later`, "inspect-db"},
		"after a step unknown":     {b, "{name: consumer-b, role: consumer, after: {step: consumr-a, exit: any}}", `no step is named "consumr-a"; did you mean "consumer-a"?`, "consumr-a"},
		"after nothing":            {b, "{name: consumer-b, role: consumer, after: {}}", "exactly one of checkpoint, status, exit and broker", "{"},
		"after two things":         {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, exit: any, status: done}}", "exactly one of", "step"},
		"after no step":            {b, "{name: consumer-b, role: consumer, after: {exit: any}}", "the condition requires `step`", "exit"},
		"a status word":            {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, status: recieved}}", `no status word is named "recieved"; did you mean "received"?`, "recieved"},
		"an exit":                  {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, exit: soon}}", `the exit of consumer-a must be 0, 1, 75, 76 or any, not "soon"`, "soon"},
		"an exit with a count":     {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, exit: any, count: 2}}", "exit cannot be combined with message or count", "step"},
		"a count":                  {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, status: received, count: -1}}", "count must be at least 1", "-1"},
		"a condition's message":    {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, status: received, message: order-9}}", `no message of this scenario is named "order-9"`, "order-9"},
		"a condition's checkpoint": {b, "{name: consumer-b, role: consumer, after: {step: producer, checkpoint: before-ack}}", "a producer never passes before-ack", "before-ack"},
		"a figure":                 {b, "{name: consumer-b, role: consumer, after: {broker: dept, is: 1}}", `no figure of rabbitmq is named "dept"; did you mean "depth"?`, "dept"},
		"a figure without a value": {b, "{name: consumer-b, role: consumer, after: {broker: depth}}", "`broker` requires `is`", "broker"},
		"a figure of a step":       {b, "{name: consumer-b, role: consumer, after: {broker: depth, is: 1, step: producer}}", "cannot be combined with step", "broker"},
		"a value without a figure": {b, "{name: consumer-b, role: consumer, after: {step: consumer-a, exit: any, is: 1}}", "`is` requires `broker`", "1"},
		"a message of a figure":    {b, "{name: consumer-b, role: consumer, after: {broker: depth, is: 1, message: order-1001}}", "cannot be combined with step, message", "broker"},
	})
}

func TestCheckRefusesDeadLetters(t *testing.T) {
	t.Parallel()
	const good = `summary: a scene
destination: {queue: orders, retry: {delay: 1s}, dlq: {}, max-attempts: 3}
messages: [order-1001, poison-message]
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, halt: {at: after-dlq, message: poison-message}}
  - {name: redrive, halt: {at: before-ack}}
  - {name: inspect-db}
`
	const retry, dlq, halt = "retry: {delay: 1s}", "dlq: {}", "halt: {at: after-dlq, message: poison-message}"
	refuses(t, good, map[string]mistake{
		"a retry without a bound":         {", dlq: {}, max-attempts: 3", "", "retry requires dlq and max-attempts", "delay"},
		"no attempts":                     {"max-attempts: 3", "max-attempts: 0", "max-attempts must be a whole number from 1", "0"},
		"a dlq without max-attempts":      {", max-attempts: 3", "", "dlq requires max-attempts", "{"},
		"attempts that lead nowhere":      {retry + ", " + dlq + ", ", "", "max-attempts requires dlq", "3"},
		"a retry after the one attempt":   {"max-attempts: 3", "max-attempts: 1", "retry has no effect", "delay"},
		"a classic queue that counts":     {retry + ", ", "", "a classic queue does not count", "queue"},
		"a classic queue that buries":     {retry + ", " + dlq, "dlq: {by: broker}", "only a quorum queue can dead-letter", "queue"},
		"dead letters that come back":     {dlq, "dlq: {queue: orders}", "orders is used twice", "queue"},
		"a retry that is the dead letter": {dlq, "dlq: {queue: orders-retry}", "orders-retry is used twice", "queue"},
		"a key of a place":                {"delay: 1s", "dely: 1s", `no destination.retry key "dely"; did you mean "delay"?`, "1s"},
		"who makes the dead letters":      {dlq, "dlq: {by: magic}", "by must be role or broker", "magic"},
		"a checkpoint by the broker":      {"orders, " + retry + ", " + dlq, "orders, queue-type: quorum, dlq: {by: broker}", "a consumer passes after-dlq only if", "after-dlq"},
		"a message that does not fail":    {halt, "halt: {at: before-dlq, message: order-1001}", "nothing makes order-1001 fail", "at"},
		"failing after the failure":       {halt, "fail: {at: before-retry}", "the handler has already failed", "before-retry"},
		"redrive at a commit":             {"at: before-ack", "at: before-commit", "a redrive never passes before-commit", "before-commit"},
		"redrive of nothing":              {retry + ", " + dlq + ", max-attempts: 3", "transient: true", "redrive requires a destination with a dlq", "name"},
		"a user's program":                {"{name: consumer, " + halt + "}", "{name: consumer, command: [./mine]}", "cannot be combined with command", "queue"},
	})
}

// refuses checks that the valid scenario is accepted and each mistake is rejected.
func refuses(t *testing.T, good string, tests map[string]mistake) {
	t.Helper()
	if err := labOf(t, good).Check(rabbitmq.Driver{}); err != nil {
		t.Fatalf("the good scenario: %v", err)
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if strings.Count(good, tt.from) == 0 {
				t.Fatalf("%q is not in the good scenario", tt.from)
			}
			text := strings.Replace(good, tt.from, tt.to, 1)
			l, err := loadText(t, text)
			if err != nil {
				t.Fatalf("rejected before Check: %v", err)
			}
			err = l.Check(rabbitmq.Driver{})
			checkMistake(t, text, err, tt.want, tt.place)
		})
	}
}

// checkMistake expects an error with the given message and position.
func checkMistake(t *testing.T, text string, err error, want, place string) {
	t.Helper()
	for _, e := range all(err) {
		if !strings.Contains(e.Message, want) {
			continue
		}
		if place == "" {
			return
		}
		if e.Line == 0 {
			t.Errorf("%v has no place, want %q", e, place)
			return
		}
		line := strings.Split(text, "\n")[e.Line-1]
		if e.Col < 1 || e.Col > len(line) || !strings.HasPrefix(line[e.Col-1:], place) {
			t.Errorf("%v\nshows %q, want %q", e, line[min(max(0, e.Col-1), len(line)):], place)
		}
		if !strings.Contains(e.Error(), fmt.Sprintf("decoy.yaml:%d:%d: ", e.Line, e.Col)) || !strings.Contains(e.Excerpt, "^") {
			t.Errorf("%v has no place or no excerpt", e)
		}
		return
	}
	t.Errorf("Check: %v\nwant %q", err, want)
}

// all unwraps a joined error.
func all(err error) []*source.FileError {
	var many interface{ Unwrap() []error }
	if errors.As(err, &many) {
		var es []*source.FileError
		for _, e := range many.Unwrap() {
			es = append(es, all(e)...)
		}
		return es
	}
	var one *source.FileError
	if errors.As(err, &one) {
		return []*source.FileError{one}
	}
	return nil
}

// Valid scenarios that look like mistakes.
func TestCheckAllows(t *testing.T) {
	t.Parallel()
	const top = "summary: a scene\ndestination: {queue: orders}\nmessages: [order-1001]\nsteps:\n  - {name: producer}\n"
	for name, steps := range map[string]string{
		"a freeze may wait for another's end":      "  - {name: consumer-a, role: consumer, background: true, freeze: {at: before-ack, until: {step: consumer-b, exit: any}}}\n  - {name: consumer-b, role: consumer, after: {step: consumer-a, checkpoint: before-ack}}\n",
		"a hold without end beside a halt":         "  - {name: consumer, consumer: {design: async-pool}, hold: {at: before-commit}, halt: {at: after-ack}}\n",
		"a hold inside with a store of its own":    "  - {name: consumer-a, role: consumer, background: true}\n  - {name: consumer-b, role: consumer, consumer: {store: other}, hold: {at: before-commit, until: {step: consumer-a, checkpoint: before-ack}}}\n",
		"a hold inside when the other comes later": "  - {name: consumer-a, role: consumer, hold: {at: before-commit, until: {broker: depth, is: 1}}}\n  - {name: consumer-b, role: consumer}\n",
		"a looking step while they run":            "  - {name: consumer, background: true, hold: {at: before-ack, until: {step: look, exit: any}}}\n  - {name: look, role: inspect-db, while-running: true, after: {step: consumer, checkpoint: before-ack}}\n",
		"several steps in one condition":           "  - {name: consumer-a, role: consumer, background: true}\n  - {name: consumer-b, role: consumer, background: true}\n  - {name: look, inspect: broker, after: {step: [consumer-a, consumer-b], exit: any}}\n",
		"an exit code as a number":                 "  - {name: consumer, halt: {at: before-ack}}\n  - {name: look, inspect: broker, after: {step: consumer, exit: 137}}\n",
		"a command that is slow to write":          "  - {name: consumer-a, command: [./mine], halt: {at: after-ack, delay: 1s}}\n",
		"before-offset-commit":                     "  - {name: consumer, halt: {at: before-offset-commit}}\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if err := labOf(t, top+steps).Check(rabbitmq.Driver{}); err != nil {
				t.Error(err)
			}
		})
	}
}

// A key of the model that this broker does not have is refused.
func TestCheckKeysOfTheBroker(t *testing.T) {
	t.Parallel()
	b := &poorBroker{rabbitmq.Driver{}}
	for text, want := range map[string]string{
		"summary: s\ndestination: {queue: q, queue-type: quorum}\nsteps: [{name: setup}]\n":        `rabbitmq has no destination key "queue-type"`,
		"summary: s\ndestination: {queue: q, retry: {}}\nsteps: [{name: setup}]\n":                 "rabbitmq has no destination.retry: remove the key",
		"summary: s\ndestination: {queue: q}\nconsumer: {heartbeat: 1s}\nsteps: [{name: setup}]\n": `rabbitmq has no consumer key "heartbeat"`,
	} {
		checkMistake(t, text, labOf(t, text).Check(b), want, "")
	}
}

type poorBroker struct{ rabbitmq.Driver }

func (*poorBroker) Keys() []brokers.Key {
	return []brokers.Key{{Name: "destination.queue", Kind: brokers.Name}}
}

func TestCheckInTheFolderOfAnotherBroker(t *testing.T) {
	t.Parallel()
	l := labOf(t, "summary: s\ndestination: {queue: q}\nsteps: [{name: setup}]\n")
	l.Product = "kafka"
	checkMistake(t, l.File.Text, l.Check(rabbitmq.Driver{}), "is in the folder of kafka, not of rabbitmq", "")
}

func TestCheckTooManySteps(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	b.WriteString("summary: s\ndestination: {queue: q}\nsteps:\n")
	for i := range maxSteps + 1 {
		fmt.Fprintf(&b, "  - {name: look-%d, inspect: broker}\n", i)
	}
	text := b.String()
	checkMistake(t, text, labOf(t, text).Check(rabbitmq.Driver{}), "65 steps; the limit is 64", "-")
}

// All mistakes are reported together.
func TestCheckTellsAll(t *testing.T) {
	t.Parallel()
	l := labOf(t, "summary: ''\ndestination: {}\nconsumer: {design: x, key: y}\nsteps: [{name: A, role: b, halt: {at: before-ack, how: d}}]\n")
	if n := len(all(l.Check(rabbitmq.Driver{}))); n < 7 {
		t.Errorf("%d mistakes reported, want at least 7:\n%v", n, l.Check(rabbitmq.Driver{}))
	}
}

func TestShippedLabs(t *testing.T) {
	t.Parallel()
	c := NewCatalogue(labs.Files(), os.DirFS("../expected"), testRegistry())
	names, err := c.Names()
	if err != nil || len(names) < 12 {
		t.Fatalf("the labs are %q, %v", names, err)
	}
	for _, name := range names {
		l, err := c.Load(name)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if err := l.Check(rabbitmq.Driver{}); err != nil && l.Product == "rabbitmq" { // cmd/mqlab checks them all, with their drivers
			t.Errorf("%s: %v", name, err)
		}
		if l.Scenario.Lesson == "" {
			t.Errorf("%s has no lesson", name)
		}
	}
}

// --hold any also stops at the retry and dead-letter checkpoints.
func TestHandStopsAtFailures(t *testing.T) {
	t.Parallel()
	l := labOf(t, "summary: s\ndestination: {queue: q, dlq: {}, max-attempts: 1}\nmessages: [poison-message]\nsteps:\n  - {name: producer}\n  - {name: consumer}\n")
	if err := l.Apply(Change{Hold: HoldAny}); err != nil {
		t.Fatal(err)
	}
	s, _ := l.Scenario.Step("consumer")
	if stops := l.Scenario.Stops(s); !slices.Contains(stops, gate.BeforeDLQ) || slices.Contains(stops, gate.BeforeRetry) {
		t.Errorf("the step stops at %v", stops)
	}
}
