package sources

import (
	"errors"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
)

// Choices returns the bindings between which a user must choose. A key that is the queue's own name usually
// brings retries back, so it counts only if there is no other.
func Choices(queue string, bindings []message.Route) []message.Route {
	return narrow(bindings, func(b message.Route) bool { return b.RoutingKey != queue })
}

// narrow returns the routes that fit, or all if none does.
func narrow(routes []message.Route, fits func(message.Route) bool) []message.Route {
	if !slices.ContainsFunc(routes, fits) {
		return routes
	}
	return slices.DeleteFunc(slices.Clone(routes), func(r message.Route) bool { return !fits(r) })
}

// ToQueue completes the route that the user has given. The result is empty for the direct way.
func ToQueue(queue string, given message.Route, bindings []message.Route) (message.Route, error) {
	choices := Choices(queue, bindings)
	switch {
	case given.Exchange == message.DefaultExchange:
		return message.Route{}, nil
	case given.RoutingKey != "":
		return withExchange(given, choices)
	case given.Exchange != "":
		return withKey(queue, given, bindings)
	case len(choices) == 1:
		return choices[0], nil
	}
	first, _ := message.OfAlias(queue)
	return first, nil
}

func withExchange(given message.Route, bindings []message.Route) (message.Route, error) {
	if given.Exchange != "" {
		return given, nil
	}
	bindings = narrow(bindings, func(b message.Route) bool { return b.RoutingKey == given.RoutingKey })
	other := func(b message.Route) bool { return b.Exchange != bindings[0].Exchange }
	if len(bindings) == 0 || slices.ContainsFunc(bindings, other) {
		return given, errors.New("its bindings do not tell the exchange; add --exchange")
	}
	return given.Or(bindings[0]), nil
}

func withKey(queue string, given message.Route, bindings []message.Route) (message.Route, error) {
	bindings = Choices(queue, From(given.Exchange, bindings))
	switch {
	case len(bindings) == 0, slices.Contains(bindings, given):
		return given, nil
	case len(bindings) > 1:
		return given, errors.New("it has several bindings to that exchange; add --routing-key")
	}
	return bindings[0], nil
}

// From returns the bindings to an exchange.
func From(exchange string, bindings []message.Route) []message.Route {
	return slices.DeleteFunc(slices.Clone(bindings), func(b message.Route) bool { return b.Exchange != exchange })
}
