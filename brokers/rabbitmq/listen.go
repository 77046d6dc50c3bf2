package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

// Listen implements brokers.Listener with an exclusive queue, which ends with the connection. That queue gets only
// bindings that another queue has too. Any further binding would keep messages from an alternate exchange, and would
// hide from a publisher that its message reaches no queue.
func (Driver) Listen(ctx context.Context, at brokers.Address, l brokers.Listening) error {
	wanted := keyPattern(l.Route.RoutingKey)
	var refusal error // administer would take it for a lost connection
	err := administer(ctx, at, "listen with a temporary queue", func(ch *amqp.Channel) error {
		q, err := ch.QueueDeclare("", false, true, true, false, nil)
		if err != nil {
			return err
		}
		var bindings []binding
		if bindings, refusal = bindingsFor(ctx, at, l, q.Name); refusal != nil {
			return nil
		}
		for _, b := range bindings {
			arguments, _ := ofJSON(b.Arguments).(amqp.Table) // some versions write an empty object as a list
			if err := ch.QueueBind(q.Name, b.RoutingKey, b.Source, false, arguments); err != nil {
				return err
			}
		}
		deliveries, err := ch.Consume(q.Name, "", true, true, false, false, nil)
		if err != nil {
			return err
		}
		l.Ready()
		for d := range deliveries {
			if wanted.MatchString("." + d.RoutingKey) {
				l.Take(sampleOf(d))
			}
		}
		return brokers.ErrConnectionLost
	})
	return cmp.Or(err, refusal)
}

// bindingsFor asks the management API for the bindings to copy. own is a new queue, which only the right broker lists.
func bindingsFor(ctx context.Context, at brokers.Address, l brokers.Listening, own string) (bindings []binding, err error) {
	t, err := readTopology(ctx, at)
	if err == nil && !slices.ContainsFunc(t.queues, func(q queue) bool { return q.Name == own }) {
		err = errors.New("the management API belongs to another broker; add ?management=http://HOST:PORT to the URL")
	}
	if err == nil {
		bindings, err = t.copiable(l)
	}
	if err != nil {
		return nil, fmt.Errorf(`%w; you can also record the producer's command, or give --sample the JSON of "Get messages"`, err)
	}
	return bindings, nil
}

// keyPattern returns the expression for a binding key of a topic exchange. It matches a dot and a routing key.
func keyPattern(key string) *regexp.Regexp {
	if key == "" {
		key = "#"
	}
	var words []string
	for word := range strings.SplitSeq(strings.ToValidUTF8(key, "\uFFFD"), ".") {
		switch word {
		case "#":
			words = append(words, `(\.[^.]*)*`)
		case "*":
			words = append(words, `\.[^.]*`)
		default:
			words = append(words, `\.`+regexp.QuoteMeta(word))
		}
	}
	return regexp.MustCompile("^" + strings.Join(words, "") + "$")
}

// exchange is the management API's description of an exchange.
type exchange struct {
	Name      string `json:"name"`
	Type      string `json:"type"`
	Arguments any    `json:"arguments"`
}

// member returns a member of an object of the management API, or nil.
func member(object any, name string) any {
	members, _ := object.(map[string]any) // some versions write an empty object as a list
	return members[name]
}

// copies reports whether each matching binding gets its own copy of a message.
func (x exchange) copies() bool {
	kind := any(x.Type)
	if x.Type == "x-delayed-message" {
		kind = member(x.Arguments, "x-delayed-type")
	}
	return slices.Contains([]any{amqp.ExchangeDirect, amqp.ExchangeFanout, amqp.ExchangeTopic, amqp.ExchangeHeaders}, kind)
}

// lasts reports whether a queue stays without its consumer. Otherwise a copy of its binding could outlive the original.
func (q queue) lasts() bool {
	expires := member(q.Arguments, "x-expires") != nil || member(q.Policy, "expires") != nil
	return !q.Exclusive && !q.AutoDelete && !expires
}

type topology struct {
	exchanges []exchange
	queues    []queue
	bindings  []binding
}

func readTopology(ctx context.Context, at brokers.Address) (t topology, _ error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return t, err
	}
	t.queues, err = i.queues(ctx)
	return t, errors.Join(err, i.list(ctx, "exchanges", "disable_stats=true", &t.exchanges), i.list(ctx, "bindings", "", &t.bindings), i.Close())
}

// copiable returns the bindings whose copies bring the wanted messages, and change nothing for any other client.
func (t topology) copiable(l brokers.Listening) (safe []binding, refusal error) {
	subject := "exchange " + l.Route.Exchange
	exists := slices.ContainsFunc(t.exchanges, func(x exchange) bool { return x.Name == l.Route.Exchange })
	if l.Queue != "" {
		subject, exists = "queue "+l.Queue, slices.ContainsFunc(t.queues, func(q queue) bool { return q.Name == l.Queue })
	}
	if !exists {
		return nil, fmt.Errorf("%s: %w", subject, brokers.ErrNotFound)
	}
	refusal = fmt.Errorf("%s has no binding between an exchange and a queue, and a new one would change where messages go", subject)
	for _, b := range t.bindings {
		selected := b.Destination == l.Queue || b.Source == l.Route.Exchange
		switch {
		case b.Kind != "queue", b.Source == "", !selected:
		case !slices.ContainsFunc(t.exchanges, func(x exchange) bool { return x.Name == b.Source && x.copies() }):
			return nil, fmt.Errorf("exchange %s may share its messages out, so a recording could take some from your consumers", b.Source)
		case !slices.ContainsFunc(t.queues, func(q queue) bool { return q.Name == b.Destination && q.lasts() }):
			refusal = fmt.Errorf("queue %s ends with its consumer, and a copy of its binding would then change where messages go", b.Destination)
		default:
			safe = append(safe, b)
		}
	}
	if safe == nil {
		return nil, refusal
	}
	return safe, nil
}
