package scenario

import (
	"reflect"
	"slices"

	"github.com/mqlab/mqlab/brokers"
)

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
