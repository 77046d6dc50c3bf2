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

// maxSteps bounds a scenario; ours have five to eight steps.
const maxSteps = 64

// MaxDeliveries bounds how often one process may receive one message.
const MaxDeliveries = 1000

// maxName bounds a name that becomes a file's, in bytes.
const maxName = 64

// ReportFile is the report of a run. It lies beside the steps' logs, which are
// called after them.
const (
	ReportFile = "assert.out.txt"
	OutSuffix  = ".out.txt"
)

var kebab = regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)*$`)

// word is what a name on the broker is made of; a driver may allow less.
var word = regexp.MustCompile(`^[A-Za-z0-9._-]+$`)

// Check reads a lab's scenario against its broker: words that nobody knows,
// faults that cannot strike, waits that cannot end. It returns every mistake,
// each with its place, joined.
func (l *Lab) Check(d brokers.Driver) error {
	c := &checker{Mistakes: source.Mistakes{File: l.File}, lab: l, driver: d, sc: &l.Scenario, plan: l.Scenario.Plan()}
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

// fail notes a mistake at a path such as $.steps[2].halt.at.
func (c *checker) fail(path, format string, a ...any) {
	c.At(c.lab.root.Find(path).Place, format, a...)
}

// refuse notes a mistake if there is one.
func (c *checker) refuse(wrong bool, path, format string, a ...any) {
	if wrong {
		c.fail(path, format, a...)
	}
}

// oneOf refuses a word that is not in the list; an empty one is fine.
func (c *checker) oneOf(path, what, word string, known []string) {
	if word != "" {
		c.OneOf(c.lab.root.Find(path).Place, what, word, known)
	}
}

func (c *checker) scenario() {
	c.refuse(strings.TrimSpace(c.sc.Summary) == "", "$.summary", "summary is missing: one line that says what happens")
	c.refuse(c.lab.Product != c.driver.Name() || c.sc.Product != "" && c.sc.Product != c.lab.Product,
		"$.product", "the lab lies in the folder of %s, not of %s", c.lab.Product, cmp.Or(c.sc.Product, c.driver.Name()))
	c.destination(c.sc.Destination)
	for i, r := range c.sc.Requires {
		c.oneOf(fmt.Sprintf("$.requires[%d]", i), "capability", string(r), texts(brokers.Capabilities()))
	}
	c.refuse(len(c.sc.Steps) == 0 && c.sc.Test == nil, "$.steps", "a scenario needs at least one step")
	c.refuse(c.sc.Message != "" && c.sc.Send != "", "$.send", "messages are made from `message`, or sent by `send`")
	_, err := base64.StdEncoding.DecodeString(c.sc.Message)
	c.refuse(c.sc.Base64 && (err != nil || c.sc.Message == ""), "$.base64", "base64 requires a `message` in Base64")
	c.refuse(c.sc.made() != "" && !strings.Contains(c.sc.Templates(), Placeholder), "$.message", "the message has no %s in its body, key or headers, so mqlab cannot tell the messages apart", Placeholder)
	c.refuse(c.sc.made() != "" && len(c.sc.Messages) != c.sc.count(), "$.messages", "the messages are made, or they are fixtures")
	c.refuse(c.sc.Count < 0 || c.sc.Count > maxMade || c.sc.Count > 0 && c.sc.made() == "", "$.count", "count says how many of `message` are made, up to %d", maxMade)
	c.refuse(hasPassword(c.sc.Seed), "$.seed", noPassword)
	c.refuse(c.sc.Message == "" && (c.sc.Key != "" || c.sc.Headers != nil), "$.message", "a key and headers go with `message`")
	for i, h := range c.sc.Headers {
		name, _, ok := strings.Cut(h, "=")
		c.refuse(!ok || name == "" || h != source.Printable(h, ' '), fmt.Sprintf("$.headers[%d]", i), "a header is NAME=TEXT on one line")
	}
	c.refuse(len(c.sc.Steps) > maxSteps, "$.steps", "%d steps are more than the %d that a scenario may have", len(c.sc.Steps), maxSteps)
	c.consumer("$", c.sc.Consumer)
	c.sink(c.sc.Sink)
	c.oneOf("$.business-key", "kind of business key", c.sc.BusinessKey, []string{UniqueKey})
	c.refuse(c.sc.BusinessKey != "" && !slices.ContainsFunc(c.sc.Steps, func(s Step) bool { return s.RoleName() == RoleSetup }),
		"$.business-key", "setup makes the key, and no step has that role")
	c.oneOf("$.database", "database for rows", c.sc.Database, []string{SQLite, Postgres})
	c.producer("$", c.sc.Producer)
}

// noPassword is said of an address that would stand in the files of every run.
const noPassword = "an address with a password would be kept with every run: PostgreSQL takes it from the variable PGPASSWORD, and exec: COMMAND can have a way of its own"

// ProbeForms are the ways to read what a program has written.
const ProbeForms = "FILE: SELECT key FROM table, postgres://USER@HOST/DATABASE: SELECT ..., an http:// address, exec: COMMAND, or sent"

func isProbe(s string) bool {
	return s == "sent" || strings.HasPrefix(s, "exec:") || strings.HasPrefix(s, "http://") || strings.HasPrefix(s, "https://") || strings.Contains(s, ": ")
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

// sink refuses one that nobody calls, and words without a fault to belong to.
func (c *checker) sink(s SinkPlan) {
	c.refuse(s != (SinkPlan{}) && !c.sc.Affects(), "$.sink", "no consumer's design calls the sink")
	c.oneOf("$.sink.answer", "way in which an answer goes wrong", s.Answer, SinkAnswers())
	c.message("$.sink.message", s.Message)
	c.refuse(s.Answer == "" && (s.Message != "" || s.Times != 0), "$.sink", "message and times belong to an answer that goes wrong: say which (answer)")
	c.refuse(s.Times < 0 || s.Times >= MaxDeliveries, "$.sink.times", "times is between 1 and %d, not %d", MaxDeliveries-1, s.Times)
}

func (c *checker) destination(d brokers.Destination) {
	if err := c.driver.Check(d); err != nil {
		c.fail("$.destination", "%v", err)
	}
	c.place("destination", brokers.Place{Queue: d.Queue, Topic: d.Topic, Settings: d.Settings})
	if d.Retry != nil {
		c.place("destination.retry", *d.Retry)
		c.refuse(d.DLQ == nil, "$.destination.retry", "a retry without a bound: say where a message ends (dlq), and after how many attempts (max-attempts)")
		c.refuse(d.Attempts() == 1, "$.destination.retry", "with max-attempts: 1 nothing is ever tried again")
	}
	if d.DLQ != nil {
		c.place("destination.dlq", *d.DLQ)
		c.refuse(d.Settings["max-attempts"] == "", "$.destination.dlq", "after how many attempts does a message end there? Say max-attempts")
	} else if d.Retry == nil {
		c.refuse(d.Settings["max-attempts"] != "", "$.destination.max-attempts", "where does a message go after so many attempts? Say dlq")
	}
	c.refuse(c.sc.Foreign() && len(d.Parts()) > 1, "$.destination", "a command has its own ways with what has failed: leave retry and dlq out")
	names := map[string]bool{}
	for _, p := range d.Parts() {
		c.refuse(names[p.Name()], "$.destination", "%s cannot be two places at once: what fails would come from where it goes to", p.Name())
		names[p.Name()] = true
	}
}

// place checks the names and settings of a destination, or of a place beside it.
func (c *checker) place(of string, p brokers.Place) {
	c.refuse(!slices.ContainsFunc(c.driver.Keys(), func(k brokers.Key) bool { return strings.HasPrefix(k.Name, of+".") }),
		"$."+of, "%s has no %s: leave it out, and the broker takes back what has failed", c.driver.Name(), of)
	named := brokers.Settings{}
	for key, name := range map[string]string{"queue": p.Queue, "topic": p.Topic} {
		if name != "" {
			named[key] = name
		}
	}
	c.own("$", of, named, nil)
	c.own("$", of, p.Settings, nil)
}

// own checks settings against the driver's table of keys.
func (c *checker) own(at, of string, s brokers.Settings, common []string) {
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
			c.fail(path, "%s is %s, not %s", name, want, source.Printable(s[name], '?'))
		}
	}
}

// wanted says what the value of a key has to be, unless it is so.
func wanted(k brokers.Key, text string, n source.Node) string {
	switch k.Kind {
	case brokers.Name: // what a destination may be called is for the driver to say
		if !strings.HasPrefix(k.Name, "destination.") && (!word.MatchString(text) || len(text) > maxName) {
			return fmt.Sprintf("of letters, digits and . _ -, and not longer than %d characters", maxName)
		}
	case brokers.Word:
		if !slices.Contains(k.Words, text) {
			return strings.Join(k.Words, " or ")
		}
	case brokers.Number:
		if !n.Whole || n.Number < k.Min || n.Number > k.Max {
			return fmt.Sprintf("a whole number from %d to %d", k.Min, k.Max)
		}
	case brokers.Truth:
		if n.Kind != source.Bool {
			return "true or false"
		}
	case brokers.Length:
		d, err := time.ParseDuration(text)
		if err != nil || int64(d) < k.Min || int64(d) > k.Max || k.Step > 0 && int64(d)%k.Step != 0 {
			want := fmt.Sprintf("a duration from %s to %s", time.Duration(k.Min), time.Duration(k.Max))
			if k.Step > 0 {
				want += fmt.Sprintf(" in steps of %s", time.Duration(k.Step))
			}
			return want
		}
	}
	return ""
}

func (c *checker) step(at string, i int, s Step) {
	switch {
	case !kebab.MatchString(s.Name):
		c.fail(at+".name", "a step's name is in kebab-case, such as consumer-run1; not %q", s.Name)
	case len(s.Name) > maxName:
		c.fail(at+".name", "a step's name is not longer than %d characters", maxName)
	case s.Name+OutSuffix == ReportFile:
		c.fail(at+".name", "a step cannot be named %q: %s is the report", s.Name, ReportFile)
	case s.Name == Sink:
		c.fail(at+".name", "a step cannot be named %q: %s is the log of what the effects go to", s.Name, s.Name+OutSuffix)
	}
	switch {
	case several(s.Inspect != "", s.Role != "", s.Broker != "", s.Command != nil):
		c.fail(at, "a step has one of role, command, inspect and broker")
	case s.Command != nil:
		c.refuse(len(s.Command) == 0 || s.Command[0] == "", at+".command", "the command is empty")
	case s.Broker != "":
		c.act(at, i, s)
	case hasPassword(s.Inspect):
		c.fail(at+".inspect", noPassword)
	case s.Inspect != "" && s.Inspect != InspectBroker:
		c.refuse(!c.sc.Foreign(), at+".inspect", "broker can be inspected, or with a probe what a command has written; %q, and no step has a command", s.Inspect)
		c.refuse(!isProbe(s.Inspect), at+".inspect", "a probe is %s", ProbeForms)
	case s.Role != "":
		c.oneOf(at+".role", "role", s.Role, Roles())
	case s.RoleName() != "" && !slices.Contains(Roles(), s.Name):
		c.fail(at+".name", "no role is named %q%s (a step with another name says its role)", s.Name, source.Nearest(s.Name, Roles()))
	}
	c.settings(at, s)
	c.haltAtMoment(at+".halt", s)
	if is := c.sc.brokerBefore(i); is != isUp && s.After == nil && !s.Background && s.Broker == "" && s.RoleName() != RoleInspectDB {
		c.fail(at, "the broker %s then, so this step cannot end", is)
	}
	for _, f := range s.Faults() {
		c.fault(at+"."+f.Kind, i, s, f)
	}
	if s.After != nil {
		c.condition(at+".after", s.After)
		for _, name := range s.After.Step {
			switch j := c.sc.Index(name); {
			case j == i:
				c.fail(at+".after.step", "the step would wait for itself")
			case j > i:
				c.fail(at+".after.step", "the step would wait for %q, which comes later in the file", name)
			case j >= 0:
				c.comes(at+".after", j, s.After)
			}
		}
	}
}

// act checks a step that does something to the broker: in the order of the
// file, a broker that is down can only be started, and one that is up cannot.
func (c *checker) act(at string, i int, s Step) {
	c.oneOf(at+".broker", "act on a broker", s.Broker, actNames())
	c.refuse(s.Background, at+".background", "an act on the broker is over when the next step begins")
	if s.Broker == Cut {
		j := c.sc.Index(s.Client)
		client, _ := c.sc.Step(s.Client)
		c.refuse(j < i && c.plan.Follows(i, j), at+".client", "%q has ended by then", s.Client)
		c.refuse(j >= i || !client.Consumes() && !client.Sends(),
			at+".client", "client names an earlier producer or consumer, not %q", s.Client)
		return
	}
	c.refuse(s.Client != "", at+".client", "only cut is about one client")
	c.refuse((s.Broker == Set) != (len(s.Changes) > 0), at+".settings", "settings go with the act set, and it has some")
	for i, set := range s.Changes {
		name, _, ok := strings.Cut(set, "=")
		c.refuse(!ok || name == "" || set != source.Printable(set, ' '), fmt.Sprintf("%s.settings[%d]", at, i), "a setting is NAME=VALUE on one line")
	}
	if _, ok := c.driver.(brokers.Setter); !ok && s.Broker == Set {
		c.fail(at+".broker", "%s takes no settings while it runs", c.driver.Name())
	}
	if _, ok := c.driver.(brokers.Mover); !ok && (s.Broker == Rewind || s.Broker == Skip) {
		c.fail(at+".broker", "%s: %s forgets what was acknowledged, and has no position to go on from", s.Broker, c.driver.Name())
	}
	a, is, end := acts()[brokers.Act(s.Broker)], c.sc.brokerBefore(i), c.sc.brokerBefore(len(c.sc.Steps))
	c.refuse(a.on != nil && !slices.Contains(a.on, is), at+".broker", "%s: the broker %s then", s.Broker, is)
	c.refuse(s.Broker == string(brokers.Pause) && end == isPaused,
		at+".broker", "pause: the broker is never resumed, so that nothing can be asked of it")
	c.refuse(s.Broker == string(brokers.Disconnect) && end == isApart,
		at+".broker", "disconnect: the broker is never connected again, so that nothing can be asked of it")
}

// What a broker is, in the order of the file.
const (
	isUp     = "runs"
	isDown   = "is down"
	isPaused = "is paused"
	isApart  = "is off the network"
)

// act is what a broker has to be for an act, and what it is after it.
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

// brokerBefore is what the acts before a step have made of the broker.
func (sc *Scenario) brokerBefore(i int) string {
	is := isUp
	for _, s := range sc.Steps[:i] {
		is = cmp.Or(acts()[brokers.Act(s.Broker)].to, is)
	}
	return is
}

// settings refuses what a step of another role would silently ignore.
func (c *checker) settings(at string, s Step) {
	consumes, produces, reads := s.Consumes(), s.Produces(), s.RoleName() == RoleInspectDB
	c.consumer(at, s.Consumer)
	c.producer(at, s.Producer)
	if s.RoleName() == RoleConsumer {
		c.instance(at, s)
	}
	c.refuse(s.Consumer.Settings["group"] != "" || s.Consumer.Settings["subscription"] != "",
		at+".consumer", "the consumers of a scenario read as one group: name it in the scenario's consumer")
	c.refuse(!consumes && !reflect.ValueOf(s.Consumer).IsZero(), at+".consumer", "settings of a consumer in a step that is none")
	c.refuse(!consumes && s.Until != nil, at+".until", "only a consumer ends by a count")
	c.refuse(s.Until != nil && s.Until.Received < 1, at+".until.received", "until.received is at least 1")
	c.refuse(!produces && !reflect.ValueOf(s.Producer).IsZero(), at+".producer", "settings of a producer in a step that is none")
	c.refuse(produces && len(c.sc.ProducerOf(s).Messages) == 0, at, "the producer has no messages: name fixtures in messages")
	c.refuse(s.WhileRunning && !s.Inspects(), at+".while-running", "only a step that inspects can look while consumers run")
	c.refuse(s.Client != "" && s.Broker == "", at+".client", "client belongs to an act on the broker")
	c.refuse(s.Changes != nil && s.Broker == "", at+".settings", "settings belong to an act on the broker")
	c.refuse(!reads && s.Store != "", at+".store", "only inspect-db reads a store; a consumer's is consumer.store")
	c.refuse(s.RoleName() == RoleRedrive && c.sc.Destination.DLQ == nil, at, "there are no dead letters to put back: the destination has no dlq")
	c.refuse(s.RoleName() == RoleProgram && s.Consumer.Design != "", at+".consumer.design", "a command has a design of its own")
	c.outbox(at, s)
	_, sendsOn := c.sc.Destination.Output()
	c.refuse(s.RoleName() == RoleOutput && !sendsOn, at, "nobody sends anything on: the destination has no output")
	if _, ok := c.driver.(brokers.Toolbox); !ok && s.RoleName() == RoleTools {
		c.fail(at, "mqlab asks none of the tools of %s", c.driver.Name())
	}
	c.refuse(reads && !c.hasStore(c.sc.StoreOf(s)), at, "nobody has the store %q", c.sc.StoreOf(s))
}

// outbox refuses a relay without an outbox, an outbox without a relay, and a producer's
// database that is the consumers' too: nobody could tell whose order a row is.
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
		c.refuse(!other(RoleProducer, OutboxProducer), at, "nobody fills the outbox of %s: a producer with design: outbox does", p.Store)
	case s.RoleName() != RoleProducer:
	case p.Design == OutboxProducer:
		c.refuse(!other(RoleRelay, ""), at, "nobody sends what stands in the outbox: a step with role: relay does")
	case !stores:
		c.refuse(s.Producer.Store != "", at+".producer.store", "a producer with design: %s has no database", p.Design)
	}
	c.refuse(Producers()[p.Design].Stores && s.RoleName() == RoleProducer && slices.ContainsFunc(c.sc.Steps, func(o Step) bool {
		return o.RoleName() == RoleConsumer && c.sc.ConsumerOf(o).Store == p.Store
	}), at, "the producer's database is the consumers' too: give it a store of its own")
}

// instance refuses two consumers that would be one to the broker at the same
// time.
func (c *checker) instance(at string, s Step) {
	name, err := c.driver.Instance(c.sc.ReaderOf(s))
	if err != nil {
		c.fail(at, "%v", err)
	}
	i := c.sc.Index(s.Name)
	for j, p := range c.sc.Steps {
		if j <= i || name == "" || !p.Consumes() || !c.plan.together(i, j) {
			continue
		}
		if other, _ := c.driver.Instance(c.sc.ReaderOf(p)); other == name { // an error is told of its own step
			c.fail(at, "%q can run at the same time and is the same instance %q to the broker", p.Name, name)
		}
	}
}

func (c *checker) hasStore(name string) bool {
	return slices.ContainsFunc(c.sc.Steps, func(s Step) bool {
		p := c.sc.ProducerOf(s)
		return s.Consumes() && c.sc.ConsumerOf(s).Store == name || s.RoleName() == RoleProducer && Producers()[p.Design].Stores && p.Store == name
	})
}

func (c *checker) producer(at string, o Producer) {
	c.oneOf(at+".producer.design", "producer's design", o.Design, ProducerNames())
	if _, ok := c.driver.(brokers.Transactor); !ok && o.Design == TransactionalProducer {
		c.fail(at+".producer.design", "%s keeps no message back for its sender's decision", c.driver.Name())
	}
	c.oneOf(at+".producer.relay-id", "id of a relay's message", o.RelayID, []string{StoredID, FreshID})
	c.refuse(o.Store != "" && !kebab.MatchString(o.Store) || len(o.Store) > maxName, at+".producer.store", "store is in kebab-case and not longer than %d characters, not %q", maxName, o.Store)
	c.own(at, "producer", o.Settings, []string{"messages", "design", "relay-id", "store"})
}

func (c *checker) consumer(at string, o Consumer) {
	c.oneOf(at+".consumer.design", "design", o.Design, DesignNames())
	c.oneOf(at+".consumer.key", "dedupe key", o.Key, []string{"messageId", "aggregateId"})
	c.oneOf(at+".consumer.on-error", "way with a marker", o.OnError, []string{KeepMarker, DeleteMarker})
	c.refuse((o.OnError != "" || o.TTL != 0) && !slices.Contains(c.sc.Databases(), Redis), at+".consumer", "on-error and ttl are about markers in Redis, and no consumer's design has them there")
	for field, name := range map[string]string{"store": o.Store, "name": o.Name} {
		c.refuse(name != "" && !kebab.MatchString(name) || len(name) > maxName,
			at+".consumer."+field, "%s is in kebab-case and not longer than %d characters, not %q", field, maxName, name)
	}
	c.own(at, "consumer", o.Settings, []string{"design", "key", "on-error", "ttl", "store", "name"})
}

// Index is a step's place in the file, from 0; -1 when there is none of that name.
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

// StepNames lists the steps in the order of the file.
func (sc *Scenario) StepNames() []string {
	var names []string
	for _, s := range sc.Steps {
		names = append(names, s.Name)
	}
	return names
}
