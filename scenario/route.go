package scenario

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/message"
)

func (c *checker) routes(t *Test) {
	if len(t.Next) > maxNext { // reported elsewhere
		return
	}
	for i, part := range c.sc.Parts() {
		at := "$.test"
		if i > 0 {
			at = fmt.Sprintf("$.test.next[%d]", i-1)
		}
		why := wrongRoute(part, c.driver)
		c.refuse(why != "", at, "%s", why)
	}
}

// wrongRoute says why a message cannot take its route, or returns "".
func wrongRoute(sc *Scenario, d brokers.Driver) string {
	const longest = 200 // bytes; AMQP allows 255, and a number needs room
	r := sc.Test.Route
	_, hasExchanges := d.(brokers.Exchanger)
	_, hasTags := d.(brokers.Tagger)
	switch {
	case r == message.Route{}:
	case sc.Send+sc.Request() != "":
		return "exchange, routing-key and tag apply only to a message that mqlab sends, and not to a command or a request"
	case r.Exchange+r.RoutingKey != "" && !hasExchanges:
		return d.Name() + " has no exchange and no routing-key"
	case r.Tag != "" && !hasTags:
		return d.Name() + " has no tag; choose the product with --broker"
	case r.Exchange == message.DefaultExchange && r.RoutingKey != "":
		return "routing-key cannot be combined with the default exchange, whose key is the queue's name"
	case max(len(r.Exchange), len(r.RoutingKey), len(r.Tag)) > longest, strings.ContainsFunc(r.Exchange+r.RoutingKey+r.Tag, unicode.IsControl):
		return fmt.Sprintf("exchange, routing-key and tag must have at most %d bytes, on a single line", longest)
	}
	return ""
}
