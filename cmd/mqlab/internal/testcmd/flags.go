package testcmd

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// testFlags are the flags of a single test.
type testFlags struct {
	history.Choice
	broker                      []string
	runs                        string
	timeout                     time.Duration
	command, env, headers       []string
	driver                      brokers.Driver
	queue, topic, group         string
	message, send, key          string
	sample, messagesFrom        string
	recorded                    samples.File     // the content of --sample, once it is read
	earlier                     []message.Sample // see scenario.Test
	route                       message.Route
	next                        nextFlag
	seed, replace               string
	probes, invariants, ignore  []string
	settle                      time.Duration
	report, stop                string
	compose, composeFile, image string
	create                      []string
	login, accept               string
	choices                     []compose.Choice
	hazardFlags
	requestFlags
	verbose  bool
	noLines  bool
	split    report.Shard
	began    time.Time         // the budget counts from here
	runsNext bool              // the test follows the search for its queue
	bodies   map[string]string // the files of --message and --next, once they are read

	kinds    []kind // nil without a survey of the samples
	meetings []meeting
	// unsurveyed is set for the stand-in of a test in the configuration file.
	unsurveyed  *unsurveyed
	untested    []string // see history.Setup
	isPart      bool     // of a whole test
	wholeReport string   // the file of --report, if this part of the test has its own
	omission    string   // what stays untested if this meeting cannot be tried
	about       string   // says which part of a whole test this is

	name string
	file string // the configuration file, if any
	line int
}

// The values of --stop.
const (
	stopMain  = "main"
	stopGroup = "group"
)

// flags binds the fields to flags. The flags' names are also the keys of a test in the configuration file.
func (f *testFlags) flags() *pflag.FlagSet {
	s := pflag.NewFlagSet("test", pflag.ContinueOnError)
	s.SortFlags = false
	s.StringVar(&f.queue, "queue", "", "`QUEUE` that the program reads")
	s.StringVar(&f.topic, "topic", "", "`TOPIC` that the program reads, instead of --queue")
	s.StringVar(&f.group, "group", "", "consumer `GROUP` or subscription that the program uses for --topic")
	s.StringVar(&f.message, "message", "", "message `BODY`, or @FILE; {n} is replaced by a unique number, {uuid} by a UUID with that number, {now} by the time")
	s.StringVar(&f.sample, "sample", "", "instead of --message: send the real messages in `FILE`, from mqlab record, kcat -J or RabbitMQ's \"Get messages\"")
	s.StringVar(&f.messagesFrom, "messages-from", "", "instead of --message: run `COMMAND` in the sandbox, such as a producer or a demo script, and send what it publishes")
	s.StringArrayVar(&f.Exclude, "exclude", nil, "the program also reads the queue or topic `NAME`, which needs no message for SAFE; * matches any text")
	s.Var(&f.next, "next", "`BODY` of a later message with the same number, such as the refund of a payment; if a command sends the first message, give a command; repeatable")
	s.StringVar(&f.replace, "replace", "", "put the number into `TEXT` of a real message, and keep the length; for Avro and Protobuf")
	s.StringVar(&f.key, "key", "", "message `KEY`, which may contain {n} (default: the word in --message that contains {n})")
	s.StringArrayVar(&f.headers, "header", nil, "add the header or property `NAME=TEXT` to each message; TEXT may contain {n}")
	f.bindRoute(s)
	s.StringArrayVar(&f.probes, "probe", nil, "`PROBE` that lists the processed messages: 'FILE: SELECT key FROM table' (SQLite), 'postgres://USER@HOST/DATABASE: SELECT ...', 'mysql://USER@HOST/DATABASE: SELECT ...', 'redis://HOST: LRANGE KEY 0 -1', 'mongodb://HOST/DATABASE: COLLECTION.find()', 'file: PATH', 'dir: PATH', an http:// URL, 'exec: COMMAND', or sent (the messages that the program published); with several probes, each message must be once in each (default: state, which compares all stores)")
	s.StringArrayVar(&f.invariants, "invariant", nil, "a business rule, as a `PROBE` that must return no row at rest: 'shop.db: SELECT sku FROM stock WHERE available < 0'")
	s.StringArrayVar(&f.ignore, "ignore", nil, "`TABLE[.COLUMN]` may differ after a fault, as a count of attempts does; also a collection, a key, a file, or a step that a note names; * matches any text")
	s.StringVar(&f.seed, "seed", "", "statement or command to run before each message is sent: 'FILE: INSERT ... {n} ...', the same with a database's URL, or 'exec: COMMAND'")
	s.StringVar(&f.send, "send", "", "send each message by running `COMMAND`, instead of --message; {n} is replaced by a unique number")
	s.StringVar(&f.report, "report", "", "also write a report for reviewers to `FILE`: a web page if the name ends in .html, otherwise Markdown")
	s.StringArrayVar(&f.env, "env", nil, "set `NAME=VALUE` in the program's environment; ${broker.url}, ${broker.host} and ${broker.port} refer to the proxy, ${broker.ca} and ${broker.truststore} to its certificate authority")
	s.DurationVar(&f.settle, "settle", 0, "how long to wait in real time for late writes before a message counts as lost (default: measured in the baseline run, at least 1s)")
	f.bindRequests(s)
	f.bindHazards(s, &f.Choice)
	s.BoolVar(&f.All, "all", false, "inject more faults: every crash point; at the first, middle and last message; a freeze until the broker drops the program; a restart of a real broker; a topic replay; a start under a large backlog. Each fault gets a fresh world")
	s.BoolVar(&f.FailWrites, "fail-writes", false, "also make pings, polls and log lines return an error, and try each error amid six messages too")
	s.BoolVar(&f.verbose, "verbose", false, "print every fault, and not only the findings")
	s.StringArrayVar(&f.Code, "code", nil, "your own code is in the folder or package `NAME`, such as com.shop; for the source lines of a finding (default: guessed)")
	s.BoolVar(&f.noLines, "no-lines", false, "leave out the source lines, and the extra run that finds them")
	s.StringVar(&f.stop, "stop", stopMain, "the `PROCESSES` that get the stop signal in production: main (Docker, Kubernetes) or group (systemd); group means --strict=workers")
	s.BoolVar(&f.Dry, "dry", false, "only the baseline run, without faults")
	s.StringArrayVar(&f.broker, "broker", nil, "`BROKER` to use: auto, real (never simulated), container, native, simulated or a URL; to select the product: pulsar=native (default: $MQLAB_BROKER, or auto, which means simulated)")
	s.StringVar(&f.runs, "runs", "runs", "write run folders to `DIR`")
	s.DurationVar(&f.timeout, "timeout", 0, "how long to wait for the program to start or to finish the next message (default 70s)")
	s.StringVar(&f.compose, "compose", "", "test `SERVICE` of the compose file; --probe, --seed, --send and --request run in its container")
	s.StringVar(&f.composeFile, "compose-file", "", "the compose `FILE` (default: the file that docker compose finds)")
	s.StringVar(&f.image, "image", "", "test a container of `IMAGE`, as with --compose")
	s.StringArrayVar(&f.create, "create", nil, "also create the queue, exchange or topic `NAME`, such as a topic that the program publishes to")
	s.StringVar(&f.login, "login", "", "`USER:PASSWORD` of the program: for the copy of its database, for the seeds and probes with that user, "+
		"and for a broker with SCRAM (default: $"+products.EnvLogin+")")
	s.StringArrayVar(&f.Only, "only", nil, "try only the faults whose names contain `TEXT`, such as 'before the ack'")
	s.StringSliceVar(&f.Allow, "allow", nil, "do not count `OUTCOME` as a failure: duplicated, lost or reordered")
	s.StringVar(&f.accept, "accept", "", "do not count the known failures in `FILE`, which has a line 'OUTCOME: FAULT; in PLACES' for each, as the test prints it")
	s.StringArrayVar(&f.Waive, "waive", nil, "let PASSED exit with 0 despite `OMISSION`, as the test prints it, such as 'not compared: carts'; * matches any text")
	s.BoolVar(&f.RequireSafe, "require-safe", false, "exit with 4 for any PASSED, even if flags have chosen its omissions; with --split, mqlab merge does")
	s.BoolVar(&f.FailFast, "fail-fast", false, "begin no more faults after the first confirmed failure")
	s.DurationVar(&f.Budget, "budget", 0, "end each test within this time, with a report; if faults are left, the best verdict is PASSED")
	s.Var(&f.split, "split", "try only part `I/N` of the faults, such as 1/3; mqlab merge gives the verdict of the whole test")
	s.IntVar(&f.Parallel, "parallel", 0, "try `N` faults side by side (default: as many as the cores and the memory carry)")
	return s
}

// choose sets f.driver to the product named by --broker, as in kafka=native. The default is
// the first product that has a proxy and the requested kind of destination.
func (f *testFlags) choose() error {
	if f.onlyRequests() || f.jobs() {
		f.chooseOutlet()
		return nil
	}
	key := "destination.queue"
	if f.topic != "" {
		key = "destination.topic"
	}
	var fit []brokers.Driver
	for _, p := range products.All() {
		if products.HasKey(p.Driver, key) && p.Wire != nil {
			fit = append(fit, p.Driver)
			if f.names(p.Driver) || f.recordedOn(p.Driver) {
				f.driver = p.Driver
			}
		}
	}
	for _, p := range products.All() {
		if n := p.Driver.Name(); !slices.Contains(fit, p.Driver) && slices.ContainsFunc(f.broker, func(b string) bool { return strings.HasPrefix(b, n+"=") }) {
			return exit.Usagef("--broker: %s has no %s", n, strings.TrimPrefix(key, "destination."))
		}
	}
	if len(fit) == 0 {
		return exit.Usagef("no broker with a %s has a proxy yet", strings.TrimPrefix(key, "destination."))
	}
	f.driver = cmp.Or(f.driver, fit[0])
	return nil
}

// names reports whether --broker names a product.
func (f *testFlags) names(d brokers.Driver) bool {
	return slices.ContainsFunc(f.broker, func(b string) bool {
		return strings.HasPrefix(b, d.Name()+"=") || strings.HasPrefix(b, d.Scheme()+"://")
	})
}

// validateParts checks that the test has a single source and a single way to send.
func (f *testFlags) validateParts() error {
	const see = "; see `mqlab test --help`"
	switch {
	case f.queue != "" && f.topic != "":
		return exit.Usagef("--queue cannot be combined with --topic")
	case f.message != "" && f.send != "":
		return exit.Usagef("--message cannot be combined with --send")
	case f.group != "" && f.topic == "":
		return exit.Usagef("--group requires --topic")
	case f.retry && f.request == "" && f.next == nil:
		return exit.Usagef("--retry requires --request")
	case f.message+f.send+f.request+f.sample+f.messagesFrom == "":
		return exit.Usagef("test requires --message, --send or --request" + see)
	case f.queue+f.topic+f.request == "" && !f.jobs():
		return exit.Usagef("test requires --queue or --topic, or --send with --server for a job queue" + see)
	case slices.Contains(f.probes, ""): // perhaps an unset variable
		return exit.Usagef("--probe is empty" + see)
	case slices.Contains(f.create, "") && f.queue+f.topic != "":
		return exit.Usagef("--create is empty" + see)
	}
	return nil
}

// readOptions checks and reads the durations, the login and the choice of faults.
func (f *testFlags) readOptions() error {
	for _, d := range []struct {
		flag  string
		value time.Duration
	}{{"settle", f.settle}, {"timeout", f.timeout}, {"outage", f.outage}, {"wait", f.wait}, {"stop-grace", f.grace}, {"budget", f.Budget}} {
		if d.value < 0 || d.value > source.MaxDuration {
			return exit.Usagef("--%s must be between 0 and 24h", d.flag)
		}
	}
	if f.split.Count > 0 && len(f.Only) > 0 {
		return exit.Usagef("--split cannot be combined with --only")
	}
	if f.stop != stopMain && f.stop != stopGroup {
		return exit.Usagef("--stop must be main or group, not %q", f.stop)
	}
	if f.login != "" && strings.Index(f.login, ":") < 1 {
		return exit.Usagef("--login and %s must be USER:PASSWORD", products.EnvLogin)
	}
	for i, outcome := range f.Allow {
		f.Allow[i] = strings.Replace(strings.ToLower(strings.TrimSpace(outcome)), "doubled", "duplicated", 1)
		if !slices.Contains(history.Tolerable(), evidence.Outcome(f.Allow[i])) {
			return exit.Usagef("--allow must be duplicated, lost or reordered, not %q", outcome)
		}
	}
	for i, omission := range f.Waive {
		if f.Waive[i] = history.Spaced(omission); f.Waive[i] == "" { // perhaps an unset variable
			return exit.Usagef("--waive is empty")
		}
	}
	return f.readDeployment()
}

// mostMessage leaves room for the other keys in the lab that a container gets.
const mostMessage = 1_040_000

// complete checks the flags, reads the files that they name, and fills in the defaults.
func (f *testFlags) complete() (err error) {
	if err := f.readSamples(); err != nil {
		return err
	}
	if len(f.probes) == 0 {
		f.probes = []string{string(f.defaultProbe())}
	}
	f.Part = history.Part{Index: f.split.Index, Count: f.split.Count}
	f.name = cmp.Or(f.name, f.defaultName())
	f.login, f.StopGroup = cmp.Or(f.login, os.Getenv(products.EnvLogin)), f.stop == stopGroup
	if err = cmp.Or(f.validateParts(), f.readOptions(), f.validateRequest(), f.checkParallel()); err == nil && f.driver == nil {
		err = f.choose()
	}
	if err == nil {
		err = cmp.Or(f.readAccepted(), f.readMessage(), f.completeHazards())
	}
	if err != nil {
		return err
	}
	if f.choices, err = compose.ParseChoices(products.Registry(), f.broker); err != nil {
		return exit.With(exit.Usage, err)
	}
	l := f.lab()
	if l.Scenario.Test.InContainer() && len(source.Flow(l.Scenario.Message)) > mostMessage {
		return exit.Usagef("--message has %d bytes; the limit for a container is about 1 MB of text or 750 kB of binary data", len(f.message))
	}
	if err := l.Scenario.CheckQueue(); err != nil {
		return exit.With(exit.Usage, err)
	}
	return cmp.Or(l.Check(f.driver), checkProbes(&l.Scenario))
}

// scenario returns the part of the test that does not depend on the product.
func (f *testFlags) scenario(probes []string) scenario.Scenario {
	sc := scenario.Scenario{
		Summary: "test of " + strings.Join(f.command, " "),
		Send:    f.send,
		Key:     f.key,
		Headers: f.headers,
		Seed:    f.seed,
		Settle:  source.Duration(f.settle),
		Test: &scenario.Test{
			Command:      f.command,
			Compose:      f.compose,
			ComposeFile:  f.composeFile,
			Image:        f.image,
			Create:       f.create,
			Route:        f.route,
			Env:          f.env,
			Probe:        probes[0],
			Events:       f.events,
			Invariants:   f.invariants,
			Ignore:       f.ignore,
			Request:      f.request,
			Next:         f.next,
			Retry:        f.retry,
			Outage:       source.Duration(f.outage),
			Mocks:        f.mocks,
			KeyNames:     f.keyNames,
			Servers:      f.servers,
			Setup:        f.setup,
			Reach:        f.reach,
			Copies:       f.copies,
			Wait:         source.Duration(f.wait),
			RealTime:     f.realTime,
			NoQuickStart: f.noQuickStart,
			Disposable:   f.disposable,
			Partitions:   f.partitions,
			Ordered:      f.ordered,
			IgnoreEvents: f.ignored,
			StopSignal:   f.signal,
			StopGrace:    source.Duration(f.grace),
		},
	}
	if len(probes) > 1 { // or else a saved lab would show an empty list
		sc.Test.MoreProbes = probes[1:]
	}
	sc.Test.Samples, sc.Test.Earlier, sc.Test.Producer = f.chosenSamples(), f.earlier, f.recorded.Producer
	sc.SetMessage(f.message)
	sc.Destination.Queue, sc.Destination.Topic = f.queue, f.topic
	return sc
}

// lab returns the test that the flags describe, without faults.
func (f *testFlags) lab() *scenario.Lab {
	product, name, sc := f.driver.Name(), "test-"+f.name, f.scenario(f.probes)
	sc.Product = product
	if key := "group"; f.group != "" {
		if products.HasKey(f.driver, "consumer.subscription") {
			key = "subscription"
		}
		sc.Consumer.Settings = brokers.Settings{key: f.group}
	}
	l := &scenario.Lab{ID: product + "/" + name, Product: product, Name: name,
		File: source.File{Path: "test"}, Scenario: sc, Fixtures: map[string]scenario.Fixture{}}
	l.Make(scenario.FreshNumber())
	return l
}
