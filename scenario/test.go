package scenario

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
)

// Test replaces a scenario's steps. The engine of `mqlab test` performs a baseline run, the
// faults, and a final probe.
type Test struct {
	Command       []string `json:"command,omitempty" jsonschema:"the program and its arguments; with compose or image, replaces the service's command"`
	Compose       string   `json:"compose,omitempty" jsonschema:"the service to test, from a compose file"`
	ComposeFile   string   `json:"compose-file,omitempty" jsonschema:"the compose file; default: the file that docker compose finds"`
	Image         string   `json:"image,omitempty" jsonschema:"instead of compose: the container image to test"`
	Create        []string `json:"create,omitempty" jsonschema:"further queues or topics that must exist before the program starts"`
	message.Route `json:",inline"`
	Env           []string         `json:"env,omitempty" jsonschema:"variables for the program, each NAME=VALUE"`
	Probe         string           `json:"probe" jsonschema:"where to look up which messages were handled, as in --probe; state compares all stores"`
	MoreProbes    []string         `json:"more-probes,omitempty" jsonschema:"further probes; each message must be once in each probe"`
	Events        []string         `json:"events,omitempty" jsonschema:"probes that list the program's events; each message must be in each, and may be there twice"`
	Invariants    []string         `json:"invariants,omitempty" jsonschema:"business rules, each a probe that must return no row once the program has settled"`
	Ignore        []string         `json:"ignore,omitempty" jsonschema:"the places that may differ after a fault, each TABLE or TABLE.COLUMN; * matches any text"`
	Request       string           `json:"request,omitempty" jsonschema:"calls the program, once for each message: a command whose exit code 0 means success, or METHOD URL with message as the body; {n} as in message"`
	Next          []Next           `json:"next,omitempty" jsonschema:"the later messages of a life cycle, in order; probes read its end"`
	Samples       []message.Sample `json:"samples,omitempty" jsonschema:"instead of message: real messages, which are sent as they are"`
	Earlier       []message.Sample `json:"earlier,omitempty" jsonschema:"real messages on which the samples depend; the program handles them once, before the test"`
	Producer      *SampleProducer  `json:"producer,omitempty" jsonschema:"the command that has published the samples; it runs again in the sandbox, for the data that they refer to"`
	Retry         bool             `json:"retry,omitempty" jsonschema:"the caller repeats a request until the request succeeds"`
	Outage        source.Duration  `json:"outage,omitempty" jsonschema:"how long the destination of the events stays away, and the limit for a lasting failure if time cannot skip; default 15s"`
	Mocks         []string         `json:"mocks,omitempty" jsonschema:"HTTP services and mail servers for which mqlab stands in, each HOST[:PORT][=FILE]; FILE has the body of the answers, or WireMock's mappings"`
	KeyNames      []string         `json:"idempotency-keys,omitempty" jsonschema:"the headers, parameters or JSON fields in which HTTP services take an idempotency key, besides the usual ones"`
	Servers       []string         `json:"servers,omitempty" jsonschema:"servers that run during the test, each redis, postgres, mysql, mongodb, nats, sqs or PORT: COMMAND"`
	Reach         []string         `json:"reach,omitempty" jsonschema:"real servers that the program may use, each HOST:PORT or the path of a Unix socket"`
	Sandbox       bool             `json:"sandbox,omitempty" jsonschema:"has no effect, because every test runs in the sandbox"`
	Copies        []string         `json:"copies,omitempty" jsonschema:"the URLs of databases to copy into the sandbox, each with a login"`
	Wait          source.Duration  `json:"wait,omitempty" jsonschema:"how long the program gets to settle; default 10m, and for a missing job 24h, or 2m in real time"`
	RealTime      bool             `json:"real-time,omitempty" jsonschema:"never skip time"`
	NoQuickStart  bool             `json:"no-quick-start,omitempty" jsonschema:"fork no start, give the JVM no quick-start flags, and keep no compiled code"`
	Disposable    bool             `json:"disposable,omitempty" jsonschema:"the servers of reach, and a Kafka at a URL, exist only for the test"`
	Setup         string           `json:"setup,omitempty" jsonschema:"a command that runs once, when the servers are up"`
	Partitions    int              `json:"partitions,omitempty" jsonschema:"how many partitions or queues a new topic of Kafka or RocketMQ gets; default 1; mqlab test uses 3"`
	Ordered       bool             `json:"ordered,omitempty" jsonschema:"the probe lists its rows in the order of handling, and the messages must keep their order"`
	IgnoreEvents  []string         `json:"ignore-events,omitempty" jsonschema:"patterns for exchanges, queues, topics, files and servers whose data may go missing; * matches any text"`
	StopSignal    string           `json:"stop-signal,omitempty" jsonschema:"the signal that stops the program in production; default SIGTERM, or the container's signal"`
	StopGrace     source.Duration  `json:"stop-grace,omitempty" jsonschema:"the time between the stop signal and SIGKILL; default 10s, or the service's stop_grace_period"`
	Strict        []string         `json:"strict,omitempty" jsonschema:"the hazards effects and broker, if their observations are to be judged too"`
	Faults        []Injection      `json:"faults,omitempty" jsonschema:"the faults, in order; the instance that recovers from a fault gets the next fault"`

	// Neighbours names the other containers that count as servers of Reach. The mqlab in the container sets it.
	Neighbours []string `json:"-"`
}

// Probes returns all probes of the test. The probes for events come last.
func (t *Test) Probes() []string { return slices.Concat([]string{t.Probe}, t.MoreProbes, t.Events) }

// Ignores reports whether the data for an exchange, a queue, a topic, a file or a server may go missing.
func (t *Test) Ignores(destination string) bool { return MatchesAny(t.IgnoreEvents, destination) }

// Exempts reports whether a table, or TABLE.COLUMN, may differ after a fault. A column includes its fields, and a
// folder includes its files.
func (t *Test) Exempts(place string) bool {
	return slices.ContainsFunc(t.Ignore, func(pattern string) bool {
		pattern = strings.ToLower(strings.TrimSuffix(strings.TrimSpace(pattern), "/"))
		return MatchesAny([]string{pattern, pattern + ".*", pattern + "/*"}, strings.ToLower(place))
	})
}

// MatchesAny reports whether a name fits one of some patterns. Only * is special, and it matches a slash too.
func MatchesAny(patterns []string, name string) bool {
	flat := strings.NewReplacer("/", "\x00", "[", `\[`, "?", `\?`, `\`, `\\`)
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := path.Match(flat.Replace(pattern), strings.ReplaceAll(name, "/", "\x00")) // every such pattern is valid
		return matches
	})
}

// Names reports whether a probe mentions a file or its folder.
func (t *Test) Names(file string) bool {
	separates := func(r rune) bool { return strings.ContainsRune(" /:;'\"<", r) }
	words := strings.FieldsFunc(strings.Join(t.Probes(), " "), separates)
	return slices.ContainsFunc(words, func(word string) bool {
		matches, _ := path.Match(word, path.Base(file)) // a word that is no pattern does not match
		return matches && word != "*" || word == path.Base(path.Dir(file)) && strings.HasPrefix(word, "log")
	}) || slices.ContainsFunc(t.Probes(), func(probe string) bool { return commandCovers(probe, file) })
}

// Reaches reports whether the program can use a server that no run can restore.
func (t *Test) Reaches() bool { return len(t.Reach)+len(t.Neighbours) > 0 }

// InContainer reports whether the program runs in a container.
func (t *Test) InContainer() bool { return t.Compose+t.Image != "" }

// Subject names the tested program for people.
func (t *Test) Subject() []string {
	switch {
	case t.Compose != "":
		return append([]string{"service", t.Compose}, t.Command...)
	case t.Image != "":
		return append([]string{"image", t.Image}, t.Command...)
	}
	return t.Command
}

// Injection is a fault of a test, with its messages.
type Injection struct {
	Name      string          `json:"name,omitempty" jsonschema:"the fault's name in reports"`
	Formerly  string          `json:"formerly,omitempty" jsonschema:"another name for --only and --accept"`
	Messages  int             `json:"messages,omitempty" jsonschema:"how many messages the program gets at once; default 1"`
	Every     source.Duration `json:"every,omitempty" jsonschema:"send the messages at this interval instead of at once, until the fault strikes"`
	Meanwhile int             `json:"meanwhile,omitempty" jsonschema:"how many more messages are sent after the fault, before the restart"`
	Fresh     bool            `json:"fresh,omitempty" jsonschema:"the fault strikes an instance that has had no message; a queue gets the messages before that instance starts"`
	First     bool            `json:"first,omitempty" jsonschema:"the fault strikes the first message after the set-up, instead of following one that has no fault"`
	Together  bool            `json:"together,omitempty" jsonschema:"all messages go to the same partition"`
	NewGroup  bool            `json:"new-group,omitempty" jsonschema:"the fault strikes a new instance whose consumer group seems never to have committed; needs a broker on which a new group can miss messages"`
	Part      int             `json:"part,omitempty" jsonschema:"count the moments from the arrival of this message of the life cycle; a resend repeats that message instead of the last"`
	Halt      Strike          `json:"halt" jsonschema:"where and how the fault strikes"`
	Then      Moment          `json:"then,omitzero" jsonschema:"kill the next instance too, before this moment, counted from its start"`
}

// Names returns the names by which --only and --accept know the fault.
func (f Injection) Names() []string {
	if f.Formerly == "" {
		return []string{f.Name}
	}
	return []string{f.Name, f.Formerly}
}

// Moment names a moment of a traced program.
type Moment struct {
	Before string `json:"before,omitempty" jsonschema:"a command's moment, counted from the first delivery or request: ack, answer, reject, requeue, or the beginning of a write as reports name it, such as COMMIT, 'create out/' or 'publish receipts'; * matches any text; an operation stands in brackets, as in '[COMMIT of INSERT INTO payments]'"`
	Nth    int    `json:"nth,omitempty" jsonschema:"which of the matching moments; default 1"`
	Since  string `json:"since,omitempty" jsonschema:"count from the first moment that matches this text"`
	Own    bool   `json:"own,omitempty" jsonschema:"count only publishes and transactions that have mentioned one of the fault's messages"`
	Within string `json:"within,omitempty" jsonschema:"count only statements that follow these changes in their transaction ('INSERT INTO a; DELETE FROM b', or - for none), acks for this queue, or encrypted requests that follow one of this size ('87 bytes')"`
	Size   int    `json:"size,omitempty" jsonschema:"count only encrypted requests of this size, in bytes"`
}

// Strike says where and how a test's fault strikes.
type Strike struct {
	Moment      `json:",inline"`
	After       string          `json:"after,omitempty" jsonschema:"instead of before: ack or answer, or any moment together with delay"`
	Delay       source.Duration `json:"delay,omitempty" jsonschema:"strike this long after the moment, or before the next moment if that comes first"`
	Acked       bool            `json:"acked,omitempty" jsonschema:"count only writes about a message that the program has acknowledged"`
	Starting    bool            `json:"starting,omitempty" jsonschema:"count the moments from the start of a fresh instance"`
	Fetching    bool            `json:"fetching,omitempty" jsonschema:"also count the requests by which a worker fetches a job, before the delivery"`
	Anew        bool            `json:"anew,omitempty" jsonschema:"start the count of nth again with each message"`
	Slow        bool            `json:"slow,omitempty" jsonschema:"hold the writes for the first message while the other threads run, so that an ack can overtake a write"`
	SlowPublish bool            `json:"slow-publish,omitempty" jsonschema:"hold the publishes for the first message, so that an ack can overtake a publish. A kill before a publish holds only that publish"`
	Stall       bool            `json:"stall,omitempty" jsonschema:"before a kill, hold the write while up to a minute passes on the program's timers, so that a timeout can fire"`
	How         string          `json:"how,omitempty" jsonschema:"the kind of fault"`
}

// The IDs of some kinds of faults that only a test supports. Package fault has all kinds.
const (
	HowTermGroup     = "term-group"
	HowKillWorker    = "kill-worker"
	HowFailWrite     = "fail-write"
	HowFreeze        = "freeze"
	HowTwin          = "twin"
	HowRestartBroker = "restart-broker"
)

// Kind returns the row of the strike's kind. The row of an unknown kind is empty.
func (s Strike) Kind() *fault.Kind {
	kind, _ := fault.Lookup(cmp.Or(fault.ID(s.How), fault.Kill.ID))
	return kind
}

func strikeNames() (names []string) {
	for _, kind := range fault.Kinds() {
		names = append(names, string(kind.ID))
	}
	return names
}

func strikeHelp() string {
	var help []string
	for _, kind := range fault.Kinds() {
		help = append(help, fmt.Sprintf("%s: %s", kind.ID, kind.Help))
	}
	return strings.Join(help, "; ")
}

// Place returns the strike's position in the program's sequence of moments.
func (s Strike) Place() moment.Place {
	return moment.Place{
		Pattern: cmp.Or(s.Before, s.After), Nth: s.Nth, Since: s.Since, Late: s.Acked, Anew: s.Anew,
		Own: s.Own, Within: s.Within, Size: s.Size,
	}
}

// String returns a description such as `kill before COMMIT (no. 2)`.
func (s Strike) String() string {
	text := cmp.Or(s.How, HowKill) + " before " + s.Before
	if s.After != "" {
		text = cmp.Or(s.How, HowKill) + " after " + s.After
	}
	if s.Nth > 1 {
		text += fmt.Sprintf(" (no. %d)", s.Nth)
	}
	return text
}

// The limits of a test.
const (
	// MaxPartitions bounds the partitions of a new topic.
	MaxPartitions = 100
	maxInjected   = 5000 // messages per fault
	maxPattern    = 5000 // bytes in the name of a moment
)

func (c *checker) test(t *Test) {
	c.refuse(len(c.sc.Steps) > 0, "$.steps", "a lab has steps or a test, not both")
	c.refuse(c.sc.Message+c.sc.Send+t.Request == "" && !c.sc.Sampled(), "$.test", "a test requires `message`, `send` or `request`")
	c.request(t)
	c.next(t)
	c.routes(t)
	c.samples(t)
	c.servers(t)
	c.jobs(t)
	c.copies(t)
	c.mocks(t)
	c.refuse(c.sc.Count != 0, "$.count", "count cannot be combined with test: set `messages` in each fault")
	c.refuse(c.lab.Expected != source.File{},
		"$.test", "a test expects every message to be handled once: remove %s", c.lab.Expected.Path)
	c.subject(t)
	c.probe("$.test.probe", t.Probe)
	for i, text := range t.MoreProbes {
		c.probe(fmt.Sprintf("$.test.more-probes[%d]", i), text)
	}
	for i, text := range t.Events {
		c.probe(fmt.Sprintf("$.test.events[%d]", i), text)
	}
	c.state(t)
	for i, variable := range t.Env {
		c.refuse(strings.Index(variable, "=") < 1,
			fmt.Sprintf("$.test.env[%d]", i), "env: %q is not NAME=VALUE", variable)
	}
	c.refuse(!between(t.Partitions, 0, MaxPartitions),
		"$.test.partitions", "partitions must be between 1 and %d", MaxPartitions)
	_, err := ParseSignal(t.StopSignal)
	c.refuse(err != nil, "$.test.stop-signal", "%v", err)
	c.refuse(t.Ordered && c.sc.Send == "" && (c.sc.Key == "" || HasPlaceholder(c.sc.Key)),
		"$.test.ordered", "ordered requires the same key for all messages, without %s", Placeholder)
	for i, name := range t.Strict {
		c.oneOf(fmt.Sprintf("$.test.strict[%d]", i), "hazard", name, []string{string(fault.Effects), string(fault.Broker)})
	}
	for i, f := range t.Faults {
		at := fmt.Sprintf("$.test.faults[%d]", i)
		c.injection(at, f)
		c.part(at, f)
		c.strike(at+".halt", f.Halt)
	}
}

func (c *checker) injection(at string, f Injection) {
	kind := f.Halt.Kind()
	c.refuse(min(f.Messages, f.Meanwhile) < 0 || max(f.Messages, f.Meanwhile) > maxInjected,
		at, "messages and meanwhile must be between 0 and %d", maxInjected)
	lacksTopic := c.sc.Destination.Topic == "" && (f.NewGroup || kind.NeedsTopic)
	c.refuse(lacksTopic, at, "new-group and rewind require a topic")
	c.refuse(kind == fault.LoseConfirm && c.sc.Send == "", at, "%s requires `send`", kind.ID)
	c.refuse(kind == fault.SendAsNew && c.sc.Send != "", at, "%s requires `message`", kind.ID)
	requests := c.sc.Test.Request != ""
	c.refuse(requests && (kind == fault.SendAsNew || kind.Spoils() || kind == fault.Backlog), at, "%s cannot be combined with `request`", kind.ID)
	c.refuse(!c.sc.Test.Calls() && kind == fault.Copy, at, "%s requires `request`", kind.ID)
	c.refuse(f.Together && c.sc.Destination.Topic == "", at+".together", "`together` requires a topic")
	c.refuse(f.Halt.Fetching && !c.sc.Jobs(), at+".halt.fetching", "`fetching` requires a job queue")
	c.refuse(f.Halt.Starting && !f.Fresh, at+".halt.starting", "`starting` requires `fresh: true`")
	if f.Then != (Moment{}) {
		c.refuse(kind != fault.Kill || f.Then.Before == "", at+".then", "`then` requires a kill, and `before`")
		c.moment(at+".then", Strike{Moment: f.Then}.Place())
	}
}

func (c *checker) strike(at string, h Strike) {
	kind := h.Kind()
	c.refuse((h.Before == "") == (h.After == ""),
		at, "halt requires either `before` or `after`, such as `before: COMMIT`")
	lacksDelay := h.After != "" && !moment.Moment{Verb: h.After}.Settles() && h.Delay == 0
	c.refuse(lacksDelay, at+".after", "`after` requires `delay`, except for `after: ack` and `after: answer`")
	c.refuse(h.After == "" && h.Delay != 0, at+".delay", "`delay` requires `after`")
	namesPublish := strings.HasPrefix(h.Before, moment.Publish)
	namesWrite := h.After == "" && moment.Moment{Verb: h.Before}.Works() && !namesPublish
	c.refuse((kind.AtWrites != nil || kind.Holds) && !namesWrite,
		at+".how", "%s requires `before` with a write, such as `before: COMMIT`", h.How)
	c.refuse(h.Stall && (kind != fault.Kill || !namesWrite), at+".stall", "`stall` requires a kill before a write, such as `before: COMMIT`")
	dismisses := kind.Trouble == fault.Dismissal
	c.refuse(dismisses && h.Before != moment.Ack, at+".how", "%s requires `before: ack`", h.How)
	c.refuse((kind.Refusal != nil && !dismisses || kind == fault.OutageKill) && !namesPublish, at+".how", "%s requires `before: publish`", h.How)
	c.refuse(kind == fault.Outage && !namesPublish && !namesWrite,
		at+".how", "%s requires `before` with a publish or with a request to a server", h.How)
	c.oneOf(at+".how", "way to strike", h.How, strikeNames())
	c.moment(at, h.Place())
}

func (c *checker) subject(t *Test) {
	c.refuse(len(t.Subject()) == 0 || t.Subject()[0] == "", "$.test.command", "the command is empty")
	c.refuse(t.Compose != "" && t.Image != "", "$.test.image", "compose and image cannot be combined")
	c.refuse(t.ComposeFile != "" && t.Compose == "", "$.test.compose-file", "compose-file requires compose, the name of the service")
}

func (c *checker) moment(at string, p moment.Place) {
	c.refuse(p.Size < 0, at+".size", "size must not be negative")
	c.refuse(p.Nth < 0, at+".nth", "nth counts from 1")
	c.refuse(max(len(p.Pattern), len(p.Since)) > maxPattern,
		at, "the name of a moment must not be longer than %d bytes", maxPattern)
}

// haltAtMoment checks the keys that name a moment in a step's halt.
func (c *checker) haltAtMoment(at string, s Step) {
	h := s.Halt
	if h == nil || h.Moment == (Moment{}) {
		return
	}
	c.refuse(h.Before == "", at, "`nth` and `since` require `before`")
	c.refuse(s.RoleName() != RoleProgram, at+".before",
		"`before` requires `command`; a role halts at a checkpoint, such as `at: before-commit`")
	conflicts := h.At != "" || h.Write != 0 || h.Delay != 0
	c.refuse(conflicts, at, "`before` cannot be combined with `at`, `write` or `delay`")
	c.refuse(h.How == HowCut, at+".how", "a step's connections are cut at a checkpoint, such as `at: before-ack`")
	c.refuse(h.Before == moment.Delivery, at+".before", "a step halts before a delivery with `at: after-delivery`")
	c.moment(at, Strike{Moment: h.Moment}.Place())
}
