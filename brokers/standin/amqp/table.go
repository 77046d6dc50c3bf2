package amqp

import (
	"maps"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// method is an AMQP method and its handler, which is nil if the method is unsupported.
type method struct {
	name  string
	serve func(*channel, *wire.Command) error
}

// methods returns the methods that RabbitMQ accepts on a channel. See handshake.go for
// connection methods.
func methods() map[wire.ID]method {
	return map[wire.ID]method{
		wire.ConnectionUpdateSecret: {"connection.update-secret", nil},
		wire.ChannelOpen:            {"channel.open", (*channel).open},
		wire.ChannelFlow:            {"channel.flow", (*channel).flow},
		wire.ChannelClose:           {"channel.close", (*channel).close},
		wire.AccessRequest:          {"access.request", nil},
		wire.ExchangeDeclare:        {"exchange.declare", (*channel).exchangeDeclare},
		wire.ExchangeDelete:         {"exchange.delete", (*channel).exchangeDelete},
		wire.ExchangeBind:           {"exchange.bind", nil},
		wire.ExchangeUnbind:         {"exchange.unbind", nil},
		wire.QueueDeclare:           {"queue.declare", (*channel).queueDeclare},
		wire.QueueBind:              {"queue.bind", (*channel).queueBind},
		wire.QueueUnbind:            {"queue.unbind", (*channel).queueUnbind},
		wire.QueuePurge:             {"queue.purge", (*channel).queuePurge},
		wire.QueueDelete:            {"queue.delete", (*channel).queueDelete},
		wire.BasicQos:               {"basic.qos", (*channel).qos},
		wire.BasicConsume:           {"basic.consume", (*channel).consume},
		wire.BasicCancel:            {"basic.cancel", (*channel).cancel},
		wire.BasicPublish:           {"basic.publish", (*channel).publish},
		wire.BasicGet:               {"basic.get", (*channel).get},
		wire.BasicAck:               {"basic.ack", (*channel).settle},
		wire.BasicReject:            {"basic.reject", (*channel).settle},
		wire.BasicNack:              {"basic.nack", (*channel).settle},
		wire.BasicRecoverAsync:      {"basic.recover-async", nil},
		wire.BasicRecover:           {"basic.recover", nil},
		wire.ConfirmSelect:          {"confirm.select", (*channel).confirmSelect},
		wire.TxSelect:               {"tx.select", (*channel).txSelect},
		wire.TxCommit:               {"tx.commit", (*channel).txCommit},
		wire.TxRollback:             {"tx.rollback", (*channel).txRollback},
	}
}

// Unsupported features of supported methods.
const (
	alternateExchange = "alternate-exchange"
	carbonCopies      = "CC and BCC headers"
	consumerPriority  = "consumer argument x-priority"
	consumerCredit    = "consumer argument x-credit"
	headersExchange   = "headers exchange"
	management        = "management API except for the queues' totals and the bindings" // 501 in HTTP
)

// NotServed lists the RabbitMQ methods, queue arguments and features that the server
// refuses with 540 NOT_IMPLEMENTED.
func NotServed() []string {
	names := []string{alternateExchange, carbonCopies, consumerPriority, consumerCredit, headersExchange, management}
	for m := range maps.Values(methods()) {
		if m.serve == nil {
			names = append(names, m.name)
		}
	}
	for _, a := range queueArguments() {
		if a.problem == nil && a.only != "stream" {
			names = append(names, a.name)
		}
		for _, value := range a.refused {
			names = append(names, a.name+"="+value)
		}
	}
	slices.Sort(names)
	return names
}

func notServed(what string) error {
	return wire.Errorf(wire.NotImplemented, "%s is not supported by mqlab's simulated broker", what)
}
