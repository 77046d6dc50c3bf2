package labs

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs/source"
)

// maxSteps limits a scenario. Plan stores sets of steps in 64 bits.
const maxSteps = 64

// MaxDeliveries limits how often a process may receive the same message.
const MaxDeliveries = 1000

// maxName limits names that become file names, in bytes.
const maxName = 64

// File names in a run folder: the report, and the suffix of each step's log.
const (
	ReportFile = "assert.out.txt"
	OutSuffix  = ".out.txt"
)

var kebab = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)

// word matches a valid name on a broker. A driver may be stricter.
var word = regexp.MustCompile(`^[A-Za-z0-9._-]+$`)

// Check validates the scenario against its broker and finds unknown names, faults that cannot
// strike and waits that cannot end. The error joins all mistakes, each with its position.
func (l *Lab) Check(d brokers.Driver) error {
	c := &checker{
		Mistakes: source.Mistakes{File: l.File},
		lab:      l,
		driver:   d,
		sc:       &l.Scenario,
		plan:     l.Scenario.Plan(),
	}
	c.scenario()
	if c.sc.Test != nil {
		c.test(c.sc.Test)
	}
	names := map[string]bool{}
	for i, s := range c.sc.Steps {
		at := fmt.Sprintf("$.steps[%d]", i)
		c.refuse(names[s.Name], at+".name", "a second step is named %q", s.Name)
		names[s.Name] = true
		c.step(at, i, s)
	}
	return c.Err()
}

type checker struct {
	source.Mistakes
	lab    *Lab
	driver brokers.Driver
	sc     *Scenario
	plan   Plan
}

// fail records a mistake at a path like $.steps[2].halt.at.
func (c *checker) fail(path, format string, a ...any) {
	c.At(c.lab.root.Find(path).Place, format, a...)
}

// refuse records a mistake if wrong is true.
func (c *checker) refuse(wrong bool, path, format string, a ...any) {
	if wrong {
		c.fail(path, format, a...)
	}
}

// oneOf rejects a non-empty word that is not in known.
func (c *checker) oneOf(path, what, word string, known []string) {
	if word != "" {
		c.OneOf(c.lab.root.Find(path).Place, what, word, known)
	}
}

func (c *checker) scenario() {
	c.refuse(strings.TrimSpace(c.sc.Summary) == "",
		"$.summary", "summary is missing: describe the lab in a single line")
	wrongProduct := c.lab.Product != c.driver.Name() || c.sc.Product != "" && c.sc.Product != c.lab.Product
	c.refuse(wrongProduct,
		"$.product", "the lab is in the folder of %s, not of %s", c.lab.Product, cmp.Or(c.sc.Product, c.driver.Name()))
	c.destination(c.sc.Destination)
	for i, r := range c.sc.Requires {
		c.oneOf(fmt.Sprintf("$.requires[%d]", i), "capability", string(r), texts(brokers.Capabilities()))
	}
	c.refuse(len(c.sc.Steps) == 0 && c.sc.Test == nil, "$.steps", "a scenario needs at least one step")
	c.generatedMessages()
	c.refuse(len(c.sc.Steps) > maxSteps, "$.steps",
		"the scenario has %d steps; the limit is %d", len(c.sc.Steps), maxSteps)
	c.consumer("$", c.sc.Consumer)
	c.sink(c.sc.Sink)
	c.oneOf("$.business-key", "kind of business key", c.sc.BusinessKey, []string{UniqueKey})
	hasSetup := slices.ContainsFunc(c.sc.Steps, func(s Step) bool { return s.RoleName() == RoleSetup })
	c.refuse(c.sc.BusinessKey != "" && !hasSetup, "$.business-key", "business-key requires a setup step")
	c.oneOf("$.database", "database for rows", c.sc.Database, []string{SQLite, Postgres})
	c.producer("$", c.sc.Producer)
}

// generatedMessages checks the keys that describe generated messages.
func (c *checker) generatedMessages() {
	sc := c.sc
	generates := sc.template() != ""
	c.refuse(sc.Message != "" && sc.Send != "", "$.send", "`message` cannot be combined with `send`")
	_, err := base64.StdEncoding.DecodeString(sc.Message)
	isBase64 := err == nil && sc.Message != ""
	c.refuse(sc.Base64 && !isBase64, "$.base64", "base64 requires a `message` in Base64")
	if generates {
		c.refuse(!strings.Contains(sc.Templates(), Placeholder),
			"$.message", "the message has no %s in its body, key or headers, so mqlab cannot tell the messages apart", Placeholder)
		c.refuse(len(sc.Messages) != sc.count(), "$.messages", "generated messages cannot be combined with fixtures")
	}
	validCount := sc.Count == 0 || generates && between(sc.Count, 1, maxGenerated)
	c.refuse(!validCount, "$.count", "count requires `message` or `send` and must be between 1 and %d", maxGenerated)
	c.refuse(hasPassword(sc.Seed), "$.seed", noPassword)
	hasMetadata := sc.Key != "" || sc.Headers != nil
	c.refuse(hasMetadata && sc.Message == "", "$.message", "key and headers require `message`")
	for i, h := range sc.Headers {
		c.refuse(!isAssignment(h), fmt.Sprintf("$.headers[%d]", i), "a header must be NAME=TEXT on a single line")
	}
}

// between reports whether low <= v <= high.
func between[T cmp.Ordered](v, low, high T) bool {
	return low <= v && v <= high
}

// isAssignment reports whether s is NAME=VALUE without control characters.
func isAssignment(s string) bool {
	hasName := strings.Index(s, "=") > 0
	return hasName && s == source.Printable(s, ' ')
}

// noPassword is the error for a password in a lab, because every run folder keeps a copy of the
// lab.
const noPassword = "an address with a password would be kept with every run: set PGPASSWORD for PostgreSQL, or use exec: COMMAND"

// ProbeForms lists the forms of a probe, for error messages.
const ProbeForms = "FILE: SELECT key FROM table, postgres://USER@HOST/DATABASE: SELECT ..., an http:// address, exec: COMMAND, or sent"

func isProbe(s string) bool {
	for _, prefix := range []string{"exec:", "http://", "https://"} {
		if strings.HasPrefix(s, prefix) {
			return true
		}
	}
	return s == "sent" || strings.Contains(s, ": ")
}

func hasPassword(probe string) bool {
	at, _, _ := strings.Cut(probe, ": ")
	u, err := url.Parse(at)
	if err != nil || u.User == nil {
		return false
	}
	_, has := u.User.Password()
	return has
}

// sink rejects an unused sink, and fault settings without a fault.
func (c *checker) sink(s SinkPlan) {
	c.refuse(s != (SinkPlan{}) && !c.sc.Affects(), "$.sink", "no consumer's design calls the sink")
	c.oneOf("$.sink.answer", "sink answer", s.Answer, SinkAnswers())
	c.message("$.sink.message", s.Message)
	lacksAnswer := s.Answer == "" && (s.Message != "" || s.Times != 0)
	c.refuse(lacksAnswer, "$.sink", "message and times require answer")
	c.times("$.sink.times", s.Times)
}

// times checks the optional repeat count of a fault.
func (c *checker) times(at string, n int) {
	c.refuse(!between(n, 0, MaxDeliveries-1), at, "times must be between 1 and %d, not %d", MaxDeliveries-1, n)
}

func (c *checker) destination(d brokers.Destination) {
	if err := c.driver.Check(d); err != nil {
		c.fail("$.destination", "%v", err)
	}
	c.place("destination", brokers.Place{Queue: d.Queue, Topic: d.Topic, Settings: d.Settings})
	if d.Retry != nil {
		c.place("destination.retry", *d.Retry)
		c.refuse(d.DLQ == nil, "$.destination.retry", "retry requires dlq and max-attempts")
		c.refuse(d.Attempts() == 1, "$.destination.retry", "retry has no effect with max-attempts: 1")
	}
	if d.DLQ != nil {
		c.place("destination.dlq", *d.DLQ)
		c.refuse(d.Settings["max-attempts"] == "", "$.destination.dlq", "dlq requires max-attempts")
	} else if d.Retry == nil {
		c.refuse(d.Settings["max-attempts"] != "", "$.destination.max-attempts", "max-attempts requires dlq")
	}
	c.refuse(c.sc.Foreign() && len(d.Parts()) > 1, "$.destination", "retry and dlq cannot be combined with command")
	names := map[string]bool{}
	for _, p := range d.Parts() {
		c.refuse(names[p.Name()], "$.destination",
			"%s is used twice: the destination and its parts must have different names", p.Name())
		names[p.Name()] = true
	}
}

// place checks the names and settings of a destination, or of its retry or dlq part.
func (c *checker) place(of string, p brokers.Place) {
	supported := slices.ContainsFunc(c.driver.Keys(), func(k brokers.Key) bool {
		return strings.HasPrefix(k.Name, of+".")
	})
	c.refuse(!supported, "$."+of,
		"%s has no %s: remove the key; the broker redelivers failed messages", c.driver.Name(), of)
	named := brokers.Settings{}
	for key, name := range map[string]string{"queue": p.Queue, "topic": p.Topic} {
		if name != "" {
			named[key] = name
		}
	}
	c.driverSettings("$", of, named, nil)
	c.driverSettings("$", of, p.Settings, nil)
}

// driverSettings checks settings against the driver's table of keys.
func (c *checker) driverSettings(at, of string, s brokers.Settings, common []string) {
	keys := slices.Clone(common)
	for _, k := range c.driver.Keys() {
		if rest, ok := strings.CutPrefix(k.Name, of+"."); ok && !strings.Contains(rest, ".") {
			keys = append(keys, rest)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		path := at + "." + of + "." + name
		i := slices.IndexFunc(c.driver.Keys(), func(k brokers.Key) bool { return k.Name == of+"."+name })
		if i < 0 {
			c.fail(path, "%s has no %s key %q%s", c.driver.Name(), of, source.Printable(name, '?'), source.Nearest(name, keys))
		} else if want := wanted(c.driver.Keys()[i], s[name], c.lab.root.Find(path)); want != "" {
			c.fail(path, "%s must be %s, not %s", name, want, source.Printable(s[name], '?'))
		}
	}
}

// wanted describes the valid values of a key, or returns "" if the given value is valid.
func wanted(k brokers.Key, text string, n source.Node) string {
	switch k.Kind {
	case brokers.Name:
		checkedByDriver := strings.HasPrefix(k.Name, "destination.")
		valid := word.MatchString(text) && len(text) <= maxName
		if !checkedByDriver && !valid {
			return fmt.Sprintf("at most %d letters, digits and . _ -", maxName)
		}
	case brokers.Word:
		if !slices.Contains(k.Words, text) {
			return strings.Join(k.Words, " or ")
		}
	case brokers.Number:
		if !n.Whole || !between(n.Number, k.Min, k.Max) {
			return fmt.Sprintf("a whole number from %d to %d", k.Min, k.Max)
		}
	case brokers.Truth:
		if n.Kind != source.Bool {
			return "true or false"
		}
	case brokers.Length:
		return wantedDuration(k, text)
	}
	return ""
}

func wantedDuration(k brokers.Key, text string) string {
	d, err := time.ParseDuration(text)
	valid := err == nil && between(int64(d), k.Min, k.Max)
	want := fmt.Sprintf("a duration from %s to %s", time.Duration(k.Min), time.Duration(k.Max))
	if k.Step > 0 {
		valid = valid && int64(d)%k.Step == 0
		want += fmt.Sprintf(" in steps of %s", time.Duration(k.Step))
	}
	if valid {
		return ""
	}
	return want
}

func (c *checker) step(at string, i int, s Step) {
	c.stepName(at, s)
	c.stepKind(at, i, s)
	c.settings(at, s)
	c.haltAtMoment(at+".halt", s)
	blocks := s.After == nil && !s.Background
	needsBroker := s.Broker == "" && s.RoleName() != RoleInspectDB
	if blocks && needsBroker {
		state := c.sc.brokerBefore(i)
		c.refuse(state != isUp, at, "the broker %s at this point, so this step cannot end", state)
	}
	for _, f := range s.Faults() {
		c.fault(at+"."+f.Kind, i, s, f)
	}
	if s.After != nil {
		c.startCondition(at, i, s)
	}
}

func (c *checker) stepName(at string, s Step) {
	switch {
	case !kebab.MatchString(s.Name):
		c.fail(at+".name", "a step name must be in kebab-case, like consumer-run1, not %q", s.Name)
	case len(s.Name) > maxName:
		c.fail(at+".name", "a step name must not be longer than %d characters", maxName)
	case s.Name+OutSuffix == ReportFile:
		c.fail(at+".name", "a step cannot be named %q: %s is the report", s.Name, ReportFile)
	case s.Name == Sink:
		c.fail(at+".name", "a step cannot be named %q: %s is the sink's log", s.Name, s.Name+OutSuffix)
	}
}

// stepKind checks the key that gives a step its job: role, command, inspect or broker.
func (c *checker) stepKind(at string, i int, s Step) {
	switch {
	case several(s.Inspect != "", s.Role != "", s.Broker != "", s.Command != nil):
		c.fail(at, "role, command, inspect and broker are mutually exclusive")
	case s.Command != nil:
		c.refuse(len(s.Command) == 0 || s.Command[0] == "", at+".command", "the command is empty")
	case s.Broker != "":
		c.act(at, i, s)
	case hasPassword(s.Inspect):
		c.fail(at+".inspect", noPassword)
	case s.Inspect != "" && s.Inspect != InspectBroker:
		c.refuse(!c.sc.Foreign(), at+".inspect",
			"inspect must be broker, not %q: a probe requires a step with a command", s.Inspect)
		c.refuse(!isProbe(s.Inspect), at+".inspect", "a probe is %s", ProbeForms)
	case s.Role != "":
		c.oneOf(at+".role", "role", s.Role, Roles())
	case s.RoleName() != "" && !slices.Contains(Roles(), s.Name):
		c.fail(at+".name", "no role is named %q%s (set role if the step has another name)", s.Name, source.Nearest(s.Name, Roles()))
	}
}

// startCondition checks a step's after key.
func (c *checker) startCondition(at string, i int, s Step) {
	c.condition(at+".after", s.After)
	for _, name := range s.After.Step {
		switch j := c.sc.Index(name); {
		case j == i:
			c.fail(at+".after.step", "the step would wait for itself")
		case j > i:
			c.fail(at+".after.step", "the step would wait for %q, which comes later in the file", name)
		case j >= 0:
			c.satisfiable(at+".after", j, s.After)
		}
	}
}

// act checks a broker action.
func (c *checker) act(at string, i int, s Step) {
	c.oneOf(at+".broker", "broker action", s.Broker, actNames())
	c.refuse(s.Background, at+".background", "a broker action cannot run in the background")
	if s.Broker == Cut {
		j := c.sc.Index(s.Client)
		client, _ := c.sc.Step(s.Client)
		c.refuse(j < i && c.plan.Follows(i, j), at+".client", "%q has ended by then", s.Client)
		isClient := client.Consumes() || client.Sends()
		c.refuse(j >= i || !isClient, at+".client",
			"client must name an earlier producer or consumer, not %q", s.Client)
		return
	}
	c.refuse(s.Client != "", at+".client", "client requires broker: cut")
	c.refuse((s.Broker == Set) != (len(s.Changes) > 0), at+".settings", "settings and broker: set require each other")
	for i, set := range s.Changes {
		c.refuse(!isAssignment(set), fmt.Sprintf("%s.settings[%d]", at, i),
			"a setting must be NAME=VALUE on a single line")
	}
	if _, ok := c.driver.(brokers.Setter); !ok && s.Broker == Set {
		c.fail(at+".broker", "%s cannot change settings at run time", c.driver.Name())
	}
	seeks := s.Broker == Rewind || s.Broker == Skip
	if _, ok := c.driver.(brokers.Mover); !ok && seeks {
		c.fail(at+".broker", "%s: %s deletes acknowledged messages and has no read position to move", s.Broker, c.driver.Name())
	}
	c.transition(at, i, s)
}

// transition rejects an action that the broker's state does not allow, assuming that the steps
// run in file order.
func (c *checker) transition(at string, i int, s Step) {
	a := acts()[brokers.Act(s.Broker)]
	is := c.sc.brokerBefore(i)
	end := c.sc.brokerBefore(len(c.sc.Steps))
	c.refuse(a.on != nil && !slices.Contains(a.on, is), at+".broker", "%s: the broker %s at this point", s.Broker, is)
	c.refuse(s.Broker == string(brokers.Pause) && end == isPaused,
		at+".broker", "pause: the broker is never resumed, so its final state cannot be read")
	c.refuse(s.Broker == string(brokers.Disconnect) && end == isApart,
		at+".broker", "disconnect: the broker is never connected again, so its final state cannot be read")
}

// The states of a broker, worded for error messages.
const (
	isUp     = "is running"
	isDown   = "is down"
	isPaused = "is paused"
	isApart  = "is off the network"
)

// act holds the broker states that allow an action, and the resulting state.
type act struct {
	on []string
	to string
}

func acts() map[brokers.Act]act {
	running, alive := []string{isUp}, []string{isUp, isPaused}
	return map[brokers.Act]act{
		brokers.Kill:       {alive, isDown},
		brokers.Stop:       {alive, isDown},
		brokers.Start:      {[]string{isDown}, isUp},
		brokers.Restart:    {alive, isUp},
		brokers.Pause:      {running, isPaused},
		brokers.Resume:     {[]string{isPaused}, isUp},
		brokers.Disconnect: {running, isApart},
		brokers.Connect:    {[]string{isApart}, isUp},
	}
}

// brokerBefore returns the broker's state before step i.
func (sc *Scenario) brokerBefore(i int) string {
	is := isUp
	for _, s := range sc.Steps[:i] {
		is = cmp.Or(acts()[brokers.Act(s.Broker)].to, is)
	}
	return is
}

// settings rejects keys that the step's role would silently ignore.
func (c *checker) settings(at string, s Step) {
	consumes, produces, reads := s.Consumes(), s.Produces(), s.RoleName() == RoleInspectDB
	c.consumer(at, s.Consumer)
	c.producer(at, s.Producer)
	if s.RoleName() == RoleConsumer {
		c.instance(at, s)
	}
	c.refuse(s.Consumer.Settings["group"] != "" || s.Consumer.Settings["subscription"] != "",
		at+".consumer", "all consumers share a group: set the group or subscription in the scenario's consumer")
	c.refuse(!consumes && !reflect.ValueOf(s.Consumer).IsZero(),
		at+".consumer", "consumer settings require a consumer step")
	c.refuse(!consumes && s.Until != nil, at+".until", "until requires a consumer step")
	c.refuse(s.Until != nil && s.Until.Received < 1, at+".until.received", "until.received must be at least 1")
	c.refuse(!produces && !reflect.ValueOf(s.Producer).IsZero(),
		at+".producer", "producer settings require a producer step")
	c.refuse(produces && len(c.sc.ProducerOf(s).Messages) == 0,
		at, "the producer has no messages: name fixtures in messages")
	c.refuse(s.WhileRunning && !s.Inspects(), at+".while-running", "while-running requires an inspecting step")
	c.refuse(s.Client != "" && s.Broker == "", at+".client", "client requires broker: cut")
	c.refuse(s.Changes != nil && s.Broker == "", at+".settings", "settings requires broker: set")
	c.refuse(!reads && s.Store != "", at+".store",
		"store requires an inspect-db step; for a consumer, set consumer.store")
	c.prerequisites(at, s)
}

// prerequisites rejects a step whose role does not fit the rest of the scenario.
func (c *checker) prerequisites(at string, s Step) {
	c.refuse(s.RoleName() == RoleRedrive && c.sc.Destination.DLQ == nil,
		at, "redrive requires a destination with a dlq")
	c.refuse(s.RoleName() == RoleProgram && s.Consumer.Design != "",
		at+".consumer.design", "design cannot be combined with command")
	c.outbox(at, s)
	_, sendsOn := c.sc.Destination.Output()
	c.refuse(s.RoleName() == RoleOutput && !sendsOn, at, "read-output requires a destination with an output")
	if _, ok := c.driver.(brokers.Toolbox); !ok && s.RoleName() == RoleTools {
		c.fail(at, "inspect-tools is not supported for %s", c.driver.Name())
	}
	c.refuse(s.RoleName() == RoleInspectDB && !c.hasStore(c.sc.StoreOf(s)),
		at, "no step writes to the store %q", c.sc.StoreOf(s))
}

// outbox rejects a relay without an outbox and an outbox without a relay. A producer must not
// share the consumers' store either, because their rows would be indistinguishable.
func (c *checker) outbox(at string, s Step) {
	p := c.sc.ProducerOf(s)
	other := func(role, design string) bool {
		return slices.ContainsFunc(c.sc.Steps, func(o Step) bool {
			q := c.sc.ProducerOf(o)
			return o.RoleName() == role && q.Store == p.Store && (design == "" || q.Design == design)
		})
	}
	switch stores := Producers()[p.Design].Stores; {
	case s.RoleName() == RoleRelay:
		c.refuse(!other(RoleProducer, OutboxProducer),
			at, "no step fills the outbox of %s: add a producer with design: outbox", p.Store)
	case s.RoleName() != RoleProducer:
	case p.Design == OutboxProducer:
		c.refuse(!other(RoleRelay, ""), at, "no step sends the messages in the outbox: add a step with role: relay")
	case !stores:
		c.refuse(s.Producer.Store != "", at+".producer.store", "a producer with design: %s has no database", p.Design)
	}
	shared := slices.ContainsFunc(c.sc.Steps, func(o Step) bool {
		return o.RoleName() == RoleConsumer && c.sc.ConsumerOf(o).Store == p.Store
	})
	c.refuse(shared && c.sc.producerStores(s),
		at, "the producer must not share the consumers' database: set another producer.store")
}

// producerStores reports whether s is a producer that has a database.
func (sc *Scenario) producerStores(s Step) bool {
	design := Producers()[sc.ProducerOf(s).Design]
	return s.RoleName() == RoleProducer && design.Stores
}

// instance rejects concurrent consumers that have the same identity on the broker.
func (c *checker) instance(at string, s Step) {
	name, err := c.driver.Instance(c.sc.ReaderOf(s))
	if err != nil {
		c.fail(at, "%v", err)
	}
	i := c.sc.Index(s.Name)
	for j, p := range c.sc.Steps {
		concurrent := j > i && p.Consumes() && c.plan.together(i, j)
		if name == "" || !concurrent {
			continue
		}
		if other, _ := c.driver.Instance(c.sc.ReaderOf(p)); other == name { // the check of step p reports the error
			c.fail(at, "%q can run at the same time and is the same instance %q to the broker", p.Name, name)
		}
	}
}

func (c *checker) hasStore(name string) bool {
	return slices.ContainsFunc(c.sc.Steps, func(s Step) bool {
		if s.Consumes() {
			return c.sc.ConsumerOf(s).Store == name
		}
		return c.sc.producerStores(s) && c.sc.ProducerOf(s).Store == name
	})
}

func (c *checker) producer(at string, o Producer) {
	c.oneOf(at+".producer.design", "producer's design", o.Design, ProducerNames())
	if _, ok := c.driver.(brokers.Transactor); !ok && o.Design == TransactionalProducer {
		c.fail(at+".producer.design", "%s has no transactional (half) messages", c.driver.Name())
	}
	c.oneOf(at+".producer.relay-id", "relay-id", o.RelayID, []string{StoredID, FreshID})
	c.optionalName(at+".producer", "store", o.Store)
	c.driverSettings(at, "producer", o.Settings, []string{"messages", "design", "relay-id", "store"})
}

func (c *checker) consumer(at string, o Consumer) {
	c.oneOf(at+".consumer.design", "design", o.Design, DesignNames())
	c.oneOf(at+".consumer.key", "dedupe key", o.Key, []string{"messageId", "aggregateId"})
	c.oneOf(at+".consumer.on-error", "on-error action", o.OnError, []string{KeepMarker, DeleteMarker})
	setsMarkers := o.OnError != "" || o.TTL != 0
	usesRedis := slices.Contains(c.sc.Databases(), Redis)
	c.refuse(setsMarkers && !usesRedis, at+".consumer", "on-error and ttl require a design that keeps markers in Redis")
	c.optionalName(at+".consumer", "store", o.Store)
	c.optionalName(at+".consumer", "name", o.Name)
	c.driverSettings(at, "consumer", o.Settings, []string{"design", "key", "on-error", "ttl", "store", "name"})
}

func (c *checker) optionalName(at, key, name string) {
	if name == "" {
		return
	}
	valid := kebab.MatchString(name) && len(name) <= maxName
	c.refuse(!valid, at+"."+key,
		"%s must be in kebab-case and not longer than %d characters, not %q", key, maxName, name)
}

// Index returns the zero-based position of the named step, or -1.
func (sc *Scenario) Index(name string) int {
	return slices.IndexFunc(sc.Steps, func(s Step) bool { return s.Name == name })
}

func several(is ...bool) bool {
	n := 0
	for _, b := range is {
		if b {
			n++
		}
	}
	return n > 1
}

// StepNames returns the step names in file order.
func (sc *Scenario) StepNames() []string {
	var names []string
	for _, s := range sc.Steps {
		names = append(names, s.Name)
	}
	return names
}
