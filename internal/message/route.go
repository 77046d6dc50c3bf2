// Package message describes a message as a producer has sent it, whatever the broker: its route, and all its content.
package message

import (
	"cmp"
	"net/url"
	"strings"
)

// DefaultExchange is the name by which RabbitMQ's own tools know the exchange without a name.
const DefaultExchange = "amq.default"

// Route is the way by which a message reaches a subscription.
type Route struct {
	Exchange   string `json:"exchange,omitempty" jsonschema:"the exchange of RabbitMQ to publish to; amq.default leads straight to the queue"`
	RoutingKey string `json:"routing-key,omitempty" jsonschema:"the routing key for the exchange"`
	Tag        string `json:"tag,omitempty" jsonschema:"the tag of a message in RocketMQ"`
}

// Or fills the empty parts of r from another route.
func (r Route) Or(other Route) Route {
	return Route{cmp.Or(r.Exchange, other.Exchange), cmp.Or(r.RoutingKey, other.RoutingKey), cmp.Or(r.Tag, other.Tag)}
}

// Flags returns the flags of a test that select the route.
func (r Route) Flags() (flags []string) {
	for _, flag := range [][]string{{"--exchange", r.Exchange}, {"--routing-key", r.RoutingKey}, {"--tag", r.Tag}} {
		if flag[1] != "" {
			flags = append(flags, flag...)
		}
	}
	return flags
}

// Generated reports whether RabbitMQ has chosen the name of a queue.
func Generated(queue string) bool { return strings.HasPrefix(queue, "amq.gen-") }

// aliasPrefix is reserved, so no client can declare a queue with such a name.
const aliasPrefix = "amq.gen/"

// Alias names a server-named queue after its first binding. Unlike the broker's name, the alias is the same at each start.
func Alias(binding Route) string {
	alias := aliasPrefix + url.PathEscape(binding.Exchange)
	if binding.RoutingKey == "" || Generated(binding.RoutingKey) { // some clients bind with the queue's name by default
		return alias
	}
	return alias + "/" + binding.RoutingKey
}

// OfAlias reverses Alias.
func OfAlias(queue string) (binding Route, isAlias bool) {
	rest, isAlias := strings.CutPrefix(queue, aliasPrefix)
	escaped, key, _ := strings.Cut(rest, "/")
	exchange, _ := url.PathUnescape(escaped) // empty after an error
	if !isAlias || exchange == "" {
		return Route{}, false
	}
	return Route{Exchange: exchange, RoutingKey: key}, true
}

// Tagged returns a route for each tag of a subscription's filter, or nil if the filter is an SQL expression.
func Tagged(filter string) (routes []Route) {
	for tag := range strings.SplitSeq(filter, " || ") {
		if tag == "" || strings.ContainsAny(tag, " =<>(") {
			return nil
		}
		routes = append(routes, Route{Tag: tag})
	}
	return routes
}
