package labs

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/source"
)

// Scenario is the ordered plan of a lab, as its YAML file says it.
type Scenario struct {
	Product     string               `json:"product,omitempty" jsonschema:"the broker; needed where the file's folder does not name it"`
	Summary     string               `json:"summary" jsonschema:"one line: what happens"`
	Lesson      string               `json:"lesson,omitempty" jsonschema:"what a reader should learn from it"`
	Requires    []brokers.Capability `json:"requires,omitempty" jsonschema:"what the broker must be able to do; otherwise the lab is skipped"`
	Timeout     source.Duration      `json:"timeout,omitempty" jsonschema:"bounds the run, without what its steps do to the broker; default 60s"`
	Destination brokers.Destination  `json:"destination" jsonschema:"where the messages go, in the broker's own words"`
	Messages    []string             `json:"messages,omitempty" jsonschema:"fixtures by name"`
	Message     string               `json:"message,omitempty" jsonschema:"the body of messages that are made for this run; {n} is a number that no other message ever had"`
	Base64      bool                 `json:"base64,omitempty" jsonschema:"message is a binary body in Base64"`
	Send        string               `json:"send,omitempty" jsonschema:"instead of message: the command line of a producer of one's own, run once for each, with {n} as in message"`
	Key         string               `json:"key,omitempty" jsonschema:"the key of each made message, with {n} as in message; default: the word around its number"`
	Headers     []string             `json:"headers,omitempty" jsonschema:"what each made message carries beside its body, each NAME=TEXT, with {n} as in message: headers, or properties of RocketMQ and Pulsar; RabbitMQ's own properties too, such as content-type"`
	Settle      source.Duration      `json:"settle,omitempty" jsonschema:"how long a probe must have found nothing new before what is missing counts as missing; default 1s"`
	Seed        string               `json:"seed,omitempty" jsonschema:"what a made message needs to find, written before it is sent: SQL after a database as in a probe, or exec: COMMAND, with {n} as in message"`
	Count       int                  `json:"count,omitempty" jsonschema:"how many are made; they are called 1, 2, ... (default 1)"`
	Producer    Producer             `json:"producer,omitempty" jsonschema:"settings of every producer step"`
	Consumer    Consumer             `json:"consumer,omitempty" jsonschema:"settings of every consumer step"`
	Database    string               `json:"database,omitempty" jsonschema:"where consumers write: sqlite (default), a file in the run's folder; or postgres"`
	BusinessKey string               `json:"business-key,omitempty" jsonschema:"unique: the database itself refuses a second row for an order"`
	Sink        SinkPlan             `json:"sink,omitempty" jsonschema:"the service outside the database that effects go to, such as one that sends text messages"`
	Steps       []Step               `json:"steps,omitempty" jsonschema:"what is started, in order"`
	Test        *Test                `json:"test,omitempty" jsonschema:"instead of steps: faults for a program, injected and judged as by mqlab test"`
}

// Producer are the settings of a producer, of a relay and of a reconciliation.
type Producer struct {
	Design   string   `json:"design,omitempty" jsonschema:"the order in which it writes its own data and sends"`
	RelayID  string   `json:"relay-id,omitempty" jsonschema:"the id under which a relay sends what stands in the outbox: stored (default), or fresh each time"`
	Store    string   `json:"store,omitempty" jsonschema:"the name of the producers' own database; default: service"`
	Messages []string `json:"messages,omitempty" jsonschema:"fixtures by name, instead of the scenario's"`

	brokers.Settings `json:"-"` // the product's own keys
}

// Consumer are the settings of a consumer.
type Consumer struct {
	Design  string          `json:"design,omitempty" jsonschema:"the order of claim, write and acknowledgement"`
	Key     string          `json:"key,omitempty" jsonschema:"what the dedupe marker is about: messageId or aggregateId"`
	OnError string          `json:"on-error,omitempty" jsonschema:"what becomes of a marker in Redis when the work fails: keep (default) or delete"`
	TTL     source.Duration `json:"ttl,omitempty" jsonschema:"how long a marker in Redis lives; default 24h"`
	Store   string          `json:"store,omitempty" jsonschema:"the database's name; consumers with the same name share it"`
	Name    string          `json:"name,omitempty" jsonschema:"the consumer's name on the broker"`

	brokers.Settings `json:"-"` // the product's own keys
}

// Step is one process run in a scenario, one look at the broker, or one act on
// it.
type Step struct {
	Name         string          `json:"name" jsonschema:"unique in the scenario"`
	Role         string          `json:"role,omitempty" jsonschema:"the program that the step runs; default: the step's name"`
	Command      []string        `json:"command,omitempty" jsonschema:"a consumer of one's own, as a command line; a proxy stands between it and the broker"`
	Env          []string        `json:"env,omitempty" jsonschema:"variables for the command, each NAME=VALUE; ${broker.url}, ${broker.host} and ${broker.port} are the proxy's"`
	Inspect      string          `json:"inspect,omitempty" jsonschema:"broker: record the broker's numbers here; else a probe, which reads what a command has written: FILE: SELECT key FROM table of SQLite, postgres://USER@HOST/DATABASE: SELECT ..., an http:// address, exec: COMMAND, or sent: what it has published"`
	Broker       string          `json:"broker,omitempty" jsonschema:"an act on the broker's process: kill, stop, start, restart, pause, resume; cut: the connections of one client; set: its own settings; rewind, skip: whoever reads goes on from the run's first message, or behind the last one"`
	Client       string          `json:"client,omitempty" jsonschema:"the step whose connections are cut"`
	Changes      []string        `json:"settings,omitempty" jsonschema:"what the act set changes, each NAME=VALUE in the broker's own words; some count from its next start only"`
	Background   bool            `json:"background,omitempty" jsonschema:"the next step does not wait for this one to end"`
	WhileRunning bool            `json:"while-running,omitempty" jsonschema:"an inspecting step that does not wait for the consumers to end"`
	After        *Condition      `json:"after,omitempty" jsonschema:"when the step starts; default: when the step before it ended"`
	Until        *Until          `json:"until,omitempty" jsonschema:"when a consumer ends before the destination is drained"`
	Timeout      source.Duration `json:"timeout,omitempty" jsonschema:"bounds this step; default: the scenario's"`
	Producer     Producer        `json:"producer,omitempty" jsonschema:"settings for this step alone"`
	Consumer     Consumer        `json:"consumer,omitempty" jsonschema:"settings for this step alone"`
	Store        string          `json:"store,omitempty" jsonschema:"the database that inspect-db reads"`
	Halt         *Halt           `json:"halt,omitempty" jsonschema:"the role ends at a checkpoint"`
	Hold         *Hold           `json:"hold,omitempty" jsonschema:"the role waits at a checkpoint"`
	Freeze       *Hold           `json:"freeze,omitempty" jsonschema:"the role's process is stopped at a checkpoint"`
	Fail         *Fail           `json:"fail,omitempty" jsonschema:"the role's handler returns an error at a checkpoint"`

	Hand *Where `json:"-"` // where a hand decides; see Change
}

// Where says at which checkpoint and for which message a fault strikes.
type Where struct {
	At      gate.Checkpoint `json:"at" jsonschema:"the checkpoint"`
	Message string          `json:"message,omitempty" jsonschema:"a fixture's name"`
	Arrival int             `json:"arrival,omitempty" jsonschema:"which arrival there in this process, from 1; counted among those of message if both are given"`
}

// Halt ends a role at a checkpoint.
type Halt struct {
	Where  `json:",inline"`
	Moment `json:",inline"`
	How    string          `json:"how,omitempty" jsonschema:"exit (default): os.Exit(137); kill: SIGKILL; term: SIGTERM, then the role goes on; term-kill: SIGTERM, then SIGKILL without letting it go on; cut: a command loses its connections"`
	When   *Condition      `json:"when,omitempty" jsonschema:"the role waits until this holds, then ends"`
	Write  int             `json:"write,omitempty" jsonschema:"of a command at after-delivery: it ends when it has changed a file, or sent something to somebody else than the broker, so many times after that"`
	Delay  source.Duration `json:"delay,omitempty" jsonschema:"of a command at after-delivery: it ends so long after that, where no write can be waited for; at after-ack: its first write to disk takes so long, so that an acknowledgement that does not wait for the work comes first"`
}

// Hold keeps a role, or its whole process, at a checkpoint.
type Hold struct {
	Where `json:",inline"`
	Until *Condition `json:"until,omitempty" jsonschema:"when it is let go; default: never"`
}

// Fail makes a role's handler return an error at a checkpoint.
type Fail struct {
	Where `json:",inline"`
	Times int `json:"times,omitempty" jsonschema:"how often, beginning with the first match; default 1"`
}

// Until ends a consumer by a count.
type Until struct {
	Received int `json:"received" jsonschema:"deliveries handled"`
}

// Condition is something that the runner can see: what a step did, or one of
// the broker's numbers. It never speaks of time.
type Condition struct {
	Step       source.Names    `json:"step,omitempty" jsonschema:"one step or several, all of which must have done it"`
	Checkpoint gate.Checkpoint `json:"checkpoint,omitempty" jsonschema:"the step stands or stood at this checkpoint"`
	Status     string          `json:"status,omitempty" jsonschema:"the step has logged this word"`
	Exit       string          `json:"exit,omitempty" jsonschema:"the step has ended with this code, or any"`
	Message    string          `json:"message,omitempty" jsonschema:"a fixture's name"`
	Count      int             `json:"count,omitempty" jsonschema:"how often; default 1"`
	Broker     string          `json:"broker,omitempty" jsonschema:"one of the broker's numbers, such as depth"`
	Is         *int64          `json:"is,omitempty" jsonschema:"the value that the broker's number must have"`
}

// The roles that a step can run.
const (
	RoleSetup     = "setup"
	RoleProducer  = "producer"
	RoleConsumer  = "consumer"
	RoleProgram   = "program"     // a user's consumer: the role of every step with a command
	RoleRelay     = "relay"       // sends what the producers' outbox holds
	RoleReconcile = "reconcile"   // sends what the producers have and the consumers lack
	RoleArchive   = "archive"     // takes the dedupe markers away, as a job does when they are old enough
	RoleRedrive   = "redrive"     // puts the dead letters back to where the consumer reads
	RoleOutput    = "read-output" // reads what the consumers have sent on
	RoleInspectDB = "inspect-db"
	RoleTools     = "inspect-tools" // asks the broker's own tools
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
	HowCut      = "cut" // of a command: its connections break, and it is started again if that ends it
)

// What a consumer does with its marker in Redis when the work fails.
const (
	KeepMarker   = "keep"
	DeleteMarker = "delete"
)

// DefaultTimeout bounds a run whose files name no timeout.
const DefaultTimeout = 60 * time.Second

// DefaultStore is the name of the database of a scenario that names none.
const DefaultStore = "orders"

// RoleName is the program the step runs; empty for a look at the broker and for
// an act on it.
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

// Sends reports whether the step gives consumers something to do.
func (s Step) Sends() bool { return s.Produces() || s.RoleName() == RoleRedrive }

// Produces reports whether the step sends messages of the lab.
func (s Step) Produces() bool {
	return slices.Contains([]string{RoleProducer, RoleRelay, RoleReconcile}, s.RoleName())
}

// Inspects reports whether the step looks at what the consumers left behind.
func (s Step) Inspects() bool {
	return s.Inspect != "" || s.RoleName() == RoleInspectDB || s.RoleName() == RoleTools
}

// InspectBroker is the inspection of the broker's numbers; any other is a probe.
const InspectBroker = "broker"

// Foreign reports whether a program of somebody else's takes part. It knows the
// destination by its plain name, which is therefore no run's own.
func (sc *Scenario) Foreign() bool {
	return sc.Test != nil || slices.ContainsFunc(sc.Steps, func(s Step) bool { return s.RoleName() == RoleProgram })
}

// Disturbed reports whether any step has a fault.
func (sc *Scenario) Disturbed() bool {
	return slices.ContainsFunc(sc.Steps, func(s Step) bool { return len(s.Faults()) > 0 })
}

// Probe is how the data that commands have written is read; empty if no step does.
func (sc *Scenario) Probe() string {
	for _, s := range sc.Steps {
		if s.Inspect != "" && s.Inspect != InspectBroker {
			return s.Inspect
		}
	}
	return ""
}

// The acts that are not about the broker's process.
const (
	Cut    = "cut"    // breaks the connections of one client
	Set    = "set"    // changes the broker's own settings
	Rewind = "rewind" // the readers go on from the run's first message
	Skip   = "skip"   // the readers go on behind the last message
)

// acts lists every act, those on the process first.
func actNames() []string { return append(texts(brokers.Acts()), Cut, Set, Rewind, Skip) }

// OwnBroker reports whether the scenario does something to the broker's process or to its
// settings, so that it must be the run's own.
func (sc *Scenario) OwnBroker() bool {
	return sc.Test.restartsBroker() || slices.ContainsFunc(sc.Steps, func(s Step) bool {
		return s.Broker == Set || slices.Contains(brokers.Acts(), brokers.Act(s.Broker))
	})
}

// ConsumerOf is the scenario's consumer with the step's own settings over it.
func (sc *Scenario) ConsumerOf(s Step) Consumer {
	own, all := s.Consumer, sc.Consumer
	return Consumer{
		Design:   cmp.Or(own.Design, all.Design, "transactional-dedupe"),
		Key:      cmp.Or(own.Key, all.Key, "messageId"),
		OnError:  cmp.Or(own.OnError, all.OnError, KeepMarker),
		TTL:      cmp.Or(own.TTL, all.TTL, source.Duration(source.MaxDuration)),
		Store:    cmp.Or(own.Store, all.Store, DefaultStore),
		Name:     cmp.Or(own.Name, all.Name, "consumer-1"),
		Settings: under(all.Settings, own.Settings),
	}
}

// under are the settings of a scenario with those of a step over them.
func under(all, own brokers.Settings) brokers.Settings {
	all = maps.Clone(all)
	if all == nil {
		all = brokers.Settings{}
	}
	maps.Copy(all, own)
	return all
}

// DestinationOf is the destination with who reads it, in names of one run.
func (sc *Scenario) DestinationOf(run string) brokers.Destination {
	d := sc.Destination
	d.Group, d.Suffix = cmp.Or(sc.Consumer.Settings["group"], sc.Consumer.Settings["subscription"]), run
	if sc.Foreign() {
		d.Suffix = ""
	}
	return d
}

// ReaderOf is what a consumer step asks of the broker.
func (sc *Scenario) ReaderOf(s Step) brokers.ConsumerOptions {
	c, plan, i := sc.ConsumerOf(s), sc.Plan(), sc.Index(s.Name)
	together := func(o Step) bool { return o.Consumes() && plan.together(i, sc.Index(o.Name)) }
	return brokers.ConsumerOptions{Consumer: c.Name, Prefetch: max(1, c.Int("prefetch")), Pod: c.Store, Attempts: sc.Destination.Attempts(),
		Alone: !slices.ContainsFunc(sc.Steps, together), Settings: c.Settings}
}

// ProducerOf is the scenario's producer with the step's own settings over it.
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
	p.Settings = under(p.Settings, s.Producer.Settings)
	return p
}

// StoreOf is the database that an inspect-db step reads.
func (sc *Scenario) StoreOf(s Step) string { return cmp.Or(s.Store, sc.ConsumerOf(Step{}).Store) }

// Step returns the step of that name.
func (sc *Scenario) Step(name string) (Step, bool) {
	if i := sc.Index(name); i >= 0 {
		return sc.Steps[i], true
	}
	return Step{}, false
}

// failing are the checkpoints of a delivery whose handling has failed, where the
// consumer decides what becomes of it.
func (sc *Scenario) failing() []gate.Checkpoint {
	switch d := sc.Destination; {
	case d.DLQ == nil || d.Buries():
		return nil
	case d.Attempts() == 1:
		return []gate.Checkpoint{gate.BeforeDLQ, gate.AfterDLQ}
	}
	return []gate.Checkpoint{gate.BeforeRetry, gate.BeforeDLQ, gate.AfterDLQ}
}

// Stops are the checkpoints at which a step has to wait: the article's two for
// a consumer, and what the scenario names.
func (sc *Scenario) Stops(s Step) []gate.Checkpoint {
	var stops []gate.Checkpoint
	if s.RoleName() == RoleConsumer { // holding an ack hides who acknowledges first
		stops = append(stops, gate.AfterDelivery, gate.BeforeAck)
	}
	for _, f := range s.Faults() {
		if f.At == "" { // a hand's
			stops = slices.Concat(stops, Designs()[sc.ConsumerOf(s).Design].First, sc.failing())
			continue
		}
		stops = append(stops, f.At)
	}
	for _, o := range sc.Steps {
		waits := []*Condition{o.After}
		for _, f := range o.Faults() {
			waits = append(waits, f.Until)
		}
		for _, c := range waits {
			if c != nil && c.Checkpoint != "" && slices.Contains(c.Step, s.Name) {
				stops = append(stops, c.Checkpoint)
			}
		}
	}
	slices.Sort(stops)
	return slices.Compact(stops)
}
