package scenario

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario/source"
)

// Scenario is the content of a lab's YAML file.
type Scenario struct {
	Product     string               `json:"product,omitempty" jsonschema:"the broker; required unless the file's folder is named after the broker"`
	Summary     string               `json:"summary" jsonschema:"a single line that describes the lab"`
	Lesson      string               `json:"lesson,omitempty" jsonschema:"the lesson that the lab teaches"`
	Requires    []brokers.Capability `json:"requires,omitempty" jsonschema:"capabilities that the broker must have; otherwise the lab is skipped"`
	Timeout     source.Duration      `json:"timeout,omitempty" jsonschema:"time limit for the run, not counting broker actions; default 60s. With test: the limit for a start or for the next finished message; default 70s"`
	Destination brokers.Destination  `json:"destination,omitzero" jsonschema:"where the messages go; a test with request may have none"`
	Messages    []string             `json:"messages,omitempty" jsonschema:"fixtures by name"`
	Message     string               `json:"message,omitempty" jsonschema:"the body of generated messages; {n} is replaced by a unique number"`
	Base64      bool                 `json:"base64,omitempty" jsonschema:"message is a binary body in Base64"`
	Send        string               `json:"send,omitempty" jsonschema:"instead of message: your producer's command line, run once per message, with {n} as in message"`
	Key         string               `json:"key,omitempty" jsonschema:"the key of each generated message, with {n} as in message; default: the word that contains {n}"`
	Headers     []string             `json:"headers,omitempty" jsonschema:"headers of each generated message, each NAME=TEXT, with {n} as in message; sent as properties on RocketMQ and Pulsar; also sets RabbitMQ properties like content-type"`
	Settle      source.Duration      `json:"settle,omitempty" jsonschema:"how long the probe waits for late writes before a message counts as lost; default 1s"`
	Seed        string               `json:"seed,omitempty" jsonschema:"runs before each generated message is sent: a database and SQL as in a probe, or exec: COMMAND, with {n} as in message"`
	Count       int                  `json:"count,omitempty" jsonschema:"number of generated messages, which are named 1, 2, ...; default 1"`
	Producer    Producer             `json:"producer,omitempty" jsonschema:"settings of every producer step"`
	Consumer    Consumer             `json:"consumer,omitempty" jsonschema:"settings of every consumer step"`
	Database    string               `json:"database,omitempty" jsonschema:"where consumers write: sqlite (default), a file in the run's folder; or postgres"`
	BusinessKey string               `json:"business-key,omitempty" jsonschema:"unique: the database itself refuses a second row for an order"`
	Sink        SinkPlan             `json:"sink,omitempty" jsonschema:"the external service that receives side effects, like an SMS gateway"`
	Steps       []Step               `json:"steps,omitempty" jsonschema:"the steps to run, in order"`
	Test        *Test                `json:"test,omitempty" jsonschema:"instead of steps: faults for a program, injected and judged as by mqlab test"`
}

// Producer holds the settings of a producer, relay or reconcile step.
type Producer struct {
	Design   string   `json:"design,omitempty" jsonschema:"the order in which the producer commits and sends"`
	RelayID  string   `json:"relay-id,omitempty" jsonschema:"the message ID that a relay sends: stored (default), from the outbox; or fresh, new for each send"`
	Store    string   `json:"store,omitempty" jsonschema:"the name of the producers' own database; default: service"`
	Messages []string `json:"messages,omitempty" jsonschema:"fixtures by name, instead of the scenario's"`

	brokers.Settings `json:"-"` // broker-specific keys
}

// Consumer holds the settings of a consumer.
type Consumer struct {
	Design  string          `json:"design,omitempty" jsonschema:"the order of claim, write and acknowledgement"`
	Key     string          `json:"key,omitempty" jsonschema:"the key of the dedupe marker: messageId or aggregateId"`
	OnError string          `json:"on-error,omitempty" jsonschema:"keep (default) or delete the marker in Redis when the work fails"`
	TTL     source.Duration `json:"ttl,omitempty" jsonschema:"how long a marker in Redis lives; default 24h"`
	Store   string          `json:"store,omitempty" jsonschema:"the database name; consumers with the same store share a database"`
	Name    string          `json:"name,omitempty" jsonschema:"the consumer's name on the broker"`

	brokers.Settings `json:"-"` // broker-specific keys
}

// Step is a process, a broker query or a broker action.
type Step struct {
	Name         string          `json:"name" jsonschema:"unique in the scenario"`
	Role         string          `json:"role,omitempty" jsonschema:"the program that the step runs; default: the step's name"`
	Command      []string        `json:"command,omitempty" jsonschema:"your consumer's command line; the consumer reaches the broker through a proxy"`
	Env          []string        `json:"env,omitempty" jsonschema:"variables for the command, each NAME=VALUE; ${broker.url}, ${broker.host} and ${broker.port} point to the proxy"`
	Inspect      string          `json:"inspect,omitempty" jsonschema:"broker: record the broker's state; or a probe that reads a command's results: FILE: SELECT key FROM table (SQLite), postgres://USER@HOST/DATABASE: SELECT ..., an http:// address, exec: COMMAND, or sent (the messages that the command published)"`
	Broker       string          `json:"broker,omitempty" jsonschema:"a broker action: kill, stop, start, restart, pause or resume the process; disconnect or connect its network; cut a client's connections; set broker settings; rewind the consumers to the run's first message, or skip past the last message"`
	Client       string          `json:"client,omitempty" jsonschema:"the step whose connections are cut"`
	Changes      []string        `json:"settings,omitempty" jsonschema:"the broker settings that set changes, each NAME=VALUE; some take effect only after a restart"`
	Background   bool            `json:"background,omitempty" jsonschema:"the next step does not wait for this step to end"`
	WhileRunning bool            `json:"while-running,omitempty" jsonschema:"inspect without waiting for the consumers to end"`
	After        *Condition      `json:"after,omitempty" jsonschema:"when the step starts; default: when the previous step has ended"`
	Until        *Until          `json:"until,omitempty" jsonschema:"ends a consumer before the destination is drained"`
	Timeout      source.Duration `json:"timeout,omitempty" jsonschema:"time limit for this step; default: the scenario's timeout"`
	Producer     Producer        `json:"producer,omitempty" jsonschema:"settings for this step only"`
	Consumer     Consumer        `json:"consumer,omitempty" jsonschema:"settings for this step only"`
	Store        string          `json:"store,omitempty" jsonschema:"the database that inspect-db reads"`
	Halt         *Halt           `json:"halt,omitempty" jsonschema:"the role ends at a checkpoint"`
	Hold         *Hold           `json:"hold,omitempty" jsonschema:"the role waits at a checkpoint"`
	Freeze       *Hold           `json:"freeze,omitempty" jsonschema:"the role's process is stopped at a checkpoint"`
	Fail         *Fail           `json:"fail,omitempty" jsonschema:"the role's handler returns an error at a checkpoint"`

	Hand *Where `json:"-"` // the interactive stop; see Change
}

// Where says at which checkpoint and for which message a fault strikes.
type Where struct {
	At      gate.Checkpoint `json:"at" jsonschema:"the checkpoint"`
	Message string          `json:"message,omitempty" jsonschema:"a fixture's name"`
	Arrival int             `json:"arrival,omitempty" jsonschema:"strike at the n-th arrival of this process at the checkpoint, from 1; with message, only arrivals of that message count"`
}

// Halt ends a role at a checkpoint.
type Halt struct {
	Where  `json:",inline"`
	Moment `json:",inline"`
	How    string          `json:"how,omitempty" jsonschema:"exit (default): os.Exit(137); kill: SIGKILL; term: SIGTERM, then the role continues; term-kill: SIGTERM, then SIGKILL at the checkpoint; cut: a command loses its connections"`
	When   *Condition      `json:"when,omitempty" jsonschema:"the role waits for this condition, then ends"`
	Write  int             `json:"write,omitempty" jsonschema:"for a command at after-delivery: halt at the n-th write after the delivery; a write changes a file or sends data to a server other than the broker"`
	Delay  source.Duration `json:"delay,omitempty" jsonschema:"for a command at after-delivery: halt this long after the delivery, if writes cannot be traced; at after-ack: delay the first disk write by this long, so that an early acknowledgement overtakes the write"`
}

// Hold keeps a role, or its whole process, at a checkpoint.
type Hold struct {
	Where `json:",inline"`
	Until *Condition `json:"until,omitempty" jsonschema:"when the role is released; default: never"`
}

// Fail makes a role's handler return an error at a checkpoint.
type Fail struct {
	Where `json:",inline"`
	Times int `json:"times,omitempty" jsonschema:"how often, beginning with the first match; default 1"`
}

// Until ends a consumer after a number of deliveries.
type Until struct {
	Received int `json:"received" jsonschema:"deliveries handled"`
}

// Condition is an observable fact about a step or the broker's state. Conditions never depend on
// time.
type Condition struct {
	Step       source.Names    `json:"step,omitempty" jsonschema:"a step or a list of steps; all must meet the condition"`
	Checkpoint gate.Checkpoint `json:"checkpoint,omitempty" jsonschema:"the step has reached this checkpoint"`
	Status     string          `json:"status,omitempty" jsonschema:"the step has logged this status"`
	Exit       string          `json:"exit,omitempty" jsonschema:"the step has ended with this code, or any"`
	Message    string          `json:"message,omitempty" jsonschema:"a fixture's name"`
	Count      int             `json:"count,omitempty" jsonschema:"how often; default 1"`
	Broker     string          `json:"broker,omitempty" jsonschema:"a figure of the broker's state, like left or depth"`
	Is         *int64          `json:"is,omitempty" jsonschema:"the value that the figure must have"`
}

// The roles that a step can run.
const (
	RoleSetup     = "setup"
	RoleProducer  = "producer"
	RoleConsumer  = "consumer"
	RoleProgram   = "program"     // a user's consumer: the role of every step with a command
	RoleRelay     = "relay"       // sends the messages in the producers' outbox
	RoleReconcile = "reconcile"   // resends the orders that the consumers lack
	RoleArchive   = "archive"     // deletes the dedupe markers, like a retention job
	RoleRedrive   = "redrive"     // moves dead letters back to the destination
	RoleOutput    = "read-output" // reads the messages that the consumers published
	RoleInspectDB = "inspect-db"
	RoleTools     = "inspect-tools" // queries the broker's admin tools
)

// Roles lists the programs that a step can run.
func Roles() []string {
	return []string{RoleSetup, RoleProducer, RoleRelay, RoleReconcile, RoleConsumer, RoleArchive, RoleRedrive, RoleOutput, RoleInspectDB, RoleTools}
}

// The ways in which a halt ends a role.
const (
	HowExit     = "exit"
	HowKill     = "kill"
	HowTerm     = "term"
	HowTermKill = "term-kill"
	HowCut      = "cut" // breaks a command's connections; the command is restarted if it exits
)

// The values of on-error.
const (
	KeepMarker   = "keep"
	DeleteMarker = "delete"
)

// DefaultTimeout applies to scenarios without a timeout.
const DefaultTimeout = 60 * time.Second

// DefaultStore is the default name of the consumers' database.
const DefaultStore = "orders"

// RoleName returns the step's role, or "" for a broker query or action.
func (s Step) RoleName() string {
	switch {
	case s.Inspect == InspectBroker, s.Broker != "":
		return ""
	case s.Inspect != "":
		return RoleInspectDB
	case s.Command != nil:
		return RoleProgram
	}
	return cmp.Or(s.Role, s.Name)
}

// LoggedRole returns the role in log lines, records and command lines, where a user's program
// is a consumer.
func (s Step) LoggedRole() string {
	if s.Consumes() {
		return RoleConsumer
	}
	return s.RoleName()
}

// Consumes reports whether the step runs mqlab's consumer or a user's program.
func (s Step) Consumes() bool { return s.RoleName() == RoleConsumer || s.RoleName() == RoleProgram }

// Sends reports whether the step publishes to the destination.
func (s Step) Sends() bool { return s.Produces() || s.RoleName() == RoleRedrive }

// Produces reports whether the step sends messages of the lab.
func (s Step) Produces() bool {
	return slices.Contains([]string{RoleProducer, RoleRelay, RoleReconcile}, s.RoleName())
}

// Inspects reports whether the step reads the consumers' results or the broker's state.
func (s Step) Inspects() bool {
	return s.Inspect != "" || s.RoleName() == RoleInspectDB || s.RoleName() == RoleTools
}

// InspectBroker is the value of inspect that records the broker's state. Any other value is a
// probe.
const InspectBroker = "broker"

// Foreign reports whether the scenario runs a user's program. That program uses the destination's
// plain name, so the name gets no run suffix.
func (sc *Scenario) Foreign() bool {
	return sc.Test != nil || slices.ContainsFunc(sc.Steps, func(s Step) bool {
		return s.RoleName() == RoleProgram
	})
}

// Disturbed reports whether any step has a fault.
func (sc *Scenario) Disturbed() bool {
	return slices.ContainsFunc(sc.Steps, func(s Step) bool { return len(s.Faults()) > 0 })
}

// Probe returns the first probe among the steps, or "".
func (sc *Scenario) Probe() string {
	for _, s := range sc.Steps {
		if s.Inspect != "" && s.Inspect != InspectBroker {
			return s.Inspect
		}
	}
	return ""
}

// The broker actions that leave the broker's process alone.
const (
	Cut    = "cut"    // breaks a client's connections
	Set    = "set"    // changes the broker's own settings
	Rewind = "rewind" // consumers resume at the run's first message
	Skip   = "skip"   // consumers resume after the last message
)

// actNames lists all broker actions, process actions first.
func actNames() []string { return append(texts(brokers.Acts()), Cut, Set, Rewind, Skip) }

// OwnBroker reports whether the scenario needs a dedicated broker, because it is a test, or because a step acts on the
// broker's process or settings.
func (sc *Scenario) OwnBroker() bool {
	return sc.Test != nil || slices.ContainsFunc(sc.Steps, func(s Step) bool {
		return s.Broker == Set || slices.Contains(brokers.Acts(), brokers.Act(s.Broker))
	})
}

// ConsumerOf returns the scenario's consumer settings with the step's overrides.
func (sc *Scenario) ConsumerOf(s Step) Consumer {
	own, all := s.Consumer, sc.Consumer
	return Consumer{
		Design:   cmp.Or(own.Design, all.Design, "transactional-dedupe"),
		Key:      cmp.Or(own.Key, all.Key, "messageId"),
		OnError:  cmp.Or(own.OnError, all.OnError, KeepMarker),
		TTL:      cmp.Or(own.TTL, all.TTL, source.Duration(source.MaxDuration)),
		Store:    cmp.Or(own.Store, all.Store, DefaultStore),
		Name:     cmp.Or(own.Name, all.Name, "consumer-1"),
		Settings: merged(all.Settings, own.Settings),
	}
}

// merged returns a copy of all, overridden by own.
func merged(all, own brokers.Settings) brokers.Settings {
	all = maps.Clone(all)
	if all == nil {
		all = brokers.Settings{}
	}
	maps.Copy(all, own)
	return all
}

// DestinationOf returns the destination with its consumer group and the run's name suffix.
func (sc *Scenario) DestinationOf(run string) brokers.Destination {
	d := sc.Destination
	d.Group = cmp.Or(sc.Consumer.Settings["group"], sc.Consumer.Settings["subscription"])
	d.Suffix = run
	if sc.Foreign() {
		d.Suffix = ""
	}
	return d
}

// ReaderOf returns the driver options for a consumer step.
func (sc *Scenario) ReaderOf(s Step) brokers.ConsumerOptions {
	c, plan, i := sc.ConsumerOf(s), sc.Plan(), sc.Index(s.Name)
	together := func(o Step) bool { return o.Consumes() && plan.together(i, sc.Index(o.Name)) }
	return brokers.ConsumerOptions{
		Consumer: c.Name,
		Prefetch: max(1, c.Int("prefetch")),
		Pod:      c.Store,
		Attempts: sc.Destination.Attempts(),
		Alone:    !slices.ContainsFunc(sc.Steps, together),
		Settings: c.Settings,
	}
}

// ProducerOf returns the scenario's producer settings with the step's overrides.
func (sc *Scenario) ProducerOf(s Step) Producer {
	p := sc.Producer
	if len(p.Messages) == 0 {
		p.Messages = sc.Messages
	}
	if len(s.Producer.Messages) > 0 {
		p.Messages = s.Producer.Messages
	}
	p.Design = cmp.Or(s.Producer.Design, p.Design, DefaultProducer)
	p.RelayID = cmp.Or(s.Producer.RelayID, p.RelayID, StoredID)
	p.Store = cmp.Or(s.Producer.Store, p.Store, DefaultService)
	p.Settings = merged(p.Settings, s.Producer.Settings)
	return p
}

// StoreOf returns the database that an inspect-db step reads.
func (sc *Scenario) StoreOf(s Step) string { return cmp.Or(s.Store, sc.ConsumerOf(Step{}).Store) }

// Step returns the step of that name.
func (sc *Scenario) Step(name string) (Step, bool) {
	if i := sc.Index(name); i >= 0 {
		return sc.Steps[i], true
	}
	return Step{}, false
}

// failing returns the checkpoints after a handler error, if the consumer rather than the broker
// handles retries and dead letters.
func (sc *Scenario) failing() []gate.Checkpoint {
	switch d := sc.Destination; {
	case d.DLQ == nil || d.Buries():
		return nil
	case d.Attempts() == 1:
		return []gate.Checkpoint{gate.BeforeDLQ, gate.AfterDLQ}
	}
	return []gate.Checkpoint{gate.BeforeRetry, gate.BeforeDLQ, gate.AfterDLQ}
}

// Stops returns the checkpoints at which a step must wait: those that the scenario names, plus
// after-delivery and before-ack for mqlab's consumer, as in the article.
func (sc *Scenario) Stops(s Step) []gate.Checkpoint {
	var stops []gate.Checkpoint
	if s.RoleName() == RoleConsumer { // not for a user's program: holding its ack would hide an early ack
		stops = append(stops, gate.AfterDelivery, gate.BeforeAck)
	}
	for _, f := range s.Faults() {
		if f.At == "" { // an interactive stop at every checkpoint
			stops = slices.Concat(stops, Designs()[sc.ConsumerOf(s).Design].First, sc.failing())
			continue
		}
		stops = append(stops, f.At)
	}
	for _, o := range sc.Steps {
		for _, c := range o.conditions() {
			awaitsStep := c.Checkpoint != "" && slices.Contains(c.Step, s.Name)
			if awaitsStep {
				stops = append(stops, c.Checkpoint)
			}
		}
	}
	slices.Sort(stops)
	return slices.Compact(stops)
}

// conditions returns the conditions that the step and its faults wait for.
func (s Step) conditions() []*Condition {
	waits := []*Condition{s.After}
	for _, f := range s.Faults() {
		waits = append(waits, f.Until)
	}
	return slices.DeleteFunc(waits, func(c *Condition) bool { return c == nil })
}

// Index returns the zero-based position of the named step, or -1.
func (sc *Scenario) Index(name string) int {
	return slices.IndexFunc(sc.Steps, func(s Step) bool { return s.Name == name })
}

// StepNames returns the step names in file order.
func (sc *Scenario) StepNames() []string {
	var names []string
	for _, s := range sc.Steps {
		names = append(names, s.Name)
	}
	return names
}
