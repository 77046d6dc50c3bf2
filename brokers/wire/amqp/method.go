package amqp

import "encoding/binary"

// ID combines a class number and a method number.
type ID uint32

// Method IDs from the specification and RabbitMQ's extensions.
const (
	ConnectionStart        ID = 10<<16 | 10
	ConnectionStartOk      ID = 10<<16 | 11
	ConnectionTune         ID = 10<<16 | 30
	ConnectionTuneOk       ID = 10<<16 | 31
	ConnectionOpen         ID = 10<<16 | 40
	ConnectionOpenOk       ID = 10<<16 | 41
	ConnectionClose        ID = 10<<16 | 50
	ConnectionCloseOk      ID = 10<<16 | 51
	ConnectionBlocked      ID = 10<<16 | 60
	ConnectionUnblocked    ID = 10<<16 | 61
	ConnectionUpdateSecret ID = 10<<16 | 70

	ChannelOpen    ID = 20<<16 | 10
	ChannelOpenOk  ID = 20<<16 | 11
	ChannelFlow    ID = 20<<16 | 20
	ChannelFlowOk  ID = 20<<16 | 21
	ChannelClose   ID = 20<<16 | 40
	ChannelCloseOk ID = 20<<16 | 41

	AccessRequest ID = 30<<16 | 10

	ExchangeDeclare   ID = 40<<16 | 10
	ExchangeDeclareOk ID = 40<<16 | 11
	ExchangeDelete    ID = 40<<16 | 20
	ExchangeDeleteOk  ID = 40<<16 | 21
	ExchangeBind      ID = 40<<16 | 30
	ExchangeBindOk    ID = 40<<16 | 31
	ExchangeUnbind    ID = 40<<16 | 40
	ExchangeUnbindOk  ID = 40<<16 | 51

	QueueDeclare   ID = 50<<16 | 10
	QueueDeclareOk ID = 50<<16 | 11
	QueueBind      ID = 50<<16 | 20
	QueueBindOk    ID = 50<<16 | 21
	QueuePurge     ID = 50<<16 | 30
	QueuePurgeOk   ID = 50<<16 | 31
	QueueDelete    ID = 50<<16 | 40
	QueueDeleteOk  ID = 50<<16 | 41
	QueueUnbind    ID = 50<<16 | 50
	QueueUnbindOk  ID = 50<<16 | 51

	BasicQos          ID = 60<<16 | 10
	BasicQosOk        ID = 60<<16 | 11
	BasicConsume      ID = 60<<16 | 20
	BasicConsumeOk    ID = 60<<16 | 21
	BasicCancel       ID = 60<<16 | 30
	BasicCancelOk     ID = 60<<16 | 31
	BasicPublish      ID = 60<<16 | 40
	BasicReturn       ID = 60<<16 | 50
	BasicDeliver      ID = 60<<16 | 60
	BasicGet          ID = 60<<16 | 70
	BasicGetOk        ID = 60<<16 | 71
	BasicGetEmpty     ID = 60<<16 | 72
	BasicAck          ID = 60<<16 | 80
	BasicReject       ID = 60<<16 | 90
	BasicRecoverAsync ID = 60<<16 | 100
	BasicRecover      ID = 60<<16 | 110
	BasicRecoverOk    ID = 60<<16 | 111
	BasicNack         ID = 60<<16 | 120

	ConfirmSelect   ID = 85<<16 | 10
	ConfirmSelectOk ID = 85<<16 | 11

	TxSelect     ID = 90<<16 | 10
	TxSelectOk   ID = 90<<16 | 11
	TxCommit     ID = 90<<16 | 20
	TxCommitOk   ID = 90<<16 | 21
	TxRollback   ID = 90<<16 | 30
	TxRollbackOk ID = 90<<16 | 31
)

// Method is an AMQP method. The struct has fields for the arguments of all methods;
// unused fields are zero.
type Method struct {
	ID ID

	// Connection negotiation.
	VersionMajor, VersionMinor uint8
	Properties                 Table // of the server or the client
	Mechanisms, Locales        []byte
	Mechanism, Locale          string
	Response                   []byte // SASL response
	ChannelMax, Heartbeat      uint16 // Heartbeat in seconds
	FrameMax                   uint32 // in octets
	VirtualHost                string

	// The reason for a close, return or block.
	ReplyCode uint16
	ReplyText string
	Cause     ID

	Exchange, Type, Source, Queue, RoutingKey, ConsumerTag string
	Arguments                                              Table
	DeliveryTag                                            uint64
	PrefetchSize, MessageCount, ConsumerCount              uint32
	PrefetchCount                                          uint16

	Passive, Durable, AutoDelete, Internal, Exclusive, NoWait, IfUnused, IfEmpty bool
	NoLocal, NoAck, Global, Mandatory, Immediate, Redelivered, Multiple, Requeue bool
	Active                                                                       bool

	// Reserved arguments.
	ticket uint16
	text   string
	data   []byte
	bits   [5]bool
}

// arguments returns pointers to the method's arguments in wire order, or false for an
// unknown method.
func (m *Method) arguments() ([]any, bool) {
	switch m.ID {
	case ConnectionCloseOk, ConnectionUnblocked, ChannelCloseOk, ExchangeDeclareOk, ExchangeDeleteOk, ExchangeBindOk, ExchangeUnbindOk,
		QueueBindOk, QueueUnbindOk, BasicQosOk, BasicRecoverOk, ConfirmSelectOk,
		TxSelect, TxSelectOk, TxCommit, TxCommitOk, TxRollback, TxRollbackOk:
		return nil, true
	}
	switch m.ID >> 16 {
	case ExchangeDeclare >> 16, QueueDeclare >> 16:
		return m.queueArguments()
	case BasicQos >> 16:
		return m.basicArguments()
	}
	return m.connectionArguments()
}

// connectionArguments covers the classes connection, channel, access and confirm.
func (m *Method) connectionArguments() ([]any, bool) {
	switch m.ID {
	case ConnectionStart:
		return []any{&m.VersionMajor, &m.VersionMinor, &m.Properties, &m.Mechanisms, &m.Locales}, true
	case ConnectionStartOk:
		return []any{&m.Properties, &m.Mechanism, &m.Response, &m.Locale}, true
	case ConnectionTune, ConnectionTuneOk:
		return []any{&m.ChannelMax, &m.FrameMax, &m.Heartbeat}, true
	case ConnectionOpen:
		return []any{&m.VirtualHost, &m.text, &m.bits[0]}, true
	case ConnectionClose, ChannelClose:
		return []any{&m.ReplyCode, &m.ReplyText, &m.Cause}, true
	case ConnectionBlocked:
		return []any{&m.ReplyText}, true
	case ConnectionUpdateSecret:
		return []any{&m.Response, &m.ReplyText}, true
	case ConnectionOpenOk, ChannelOpen:
		return []any{&m.text}, true
	case ChannelOpenOk:
		return []any{&m.data}, true
	case ChannelFlow, ChannelFlowOk:
		return []any{&m.Active}, true
	case AccessRequest:
		return []any{&m.text, &m.bits[0], &m.bits[1], &m.bits[2], &m.bits[3], &m.bits[4]}, true
	case ConfirmSelect:
		return []any{&m.NoWait}, true
	}
	return nil, false
}

// queueArguments covers the classes exchange and queue.
func (m *Method) queueArguments() ([]any, bool) {
	switch m.ID {
	case ExchangeDeclare:
		return []any{&m.ticket, &m.Exchange, &m.Type, &m.Passive, &m.Durable, &m.AutoDelete, &m.Internal, &m.NoWait, &m.Arguments}, true
	case ExchangeDelete:
		return []any{&m.ticket, &m.Exchange, &m.IfUnused, &m.NoWait}, true
	case ExchangeBind, ExchangeUnbind:
		return []any{&m.ticket, &m.Exchange, &m.Source, &m.RoutingKey, &m.NoWait, &m.Arguments}, true
	case QueueDeclare:
		return []any{&m.ticket, &m.Queue, &m.Passive, &m.Durable, &m.Exclusive, &m.AutoDelete, &m.NoWait, &m.Arguments}, true
	case QueueDeclareOk:
		return []any{&m.Queue, &m.MessageCount, &m.ConsumerCount}, true
	case QueueBind:
		return []any{&m.ticket, &m.Queue, &m.Exchange, &m.RoutingKey, &m.NoWait, &m.Arguments}, true
	case QueueUnbind:
		return []any{&m.ticket, &m.Queue, &m.Exchange, &m.RoutingKey, &m.Arguments}, true
	case QueuePurge:
		return []any{&m.ticket, &m.Queue, &m.NoWait}, true
	case QueueDelete:
		return []any{&m.ticket, &m.Queue, &m.IfUnused, &m.IfEmpty, &m.NoWait}, true
	case QueuePurgeOk, QueueDeleteOk:
		return []any{&m.MessageCount}, true
	}
	return nil, false
}

// basicArguments covers the class basic.
func (m *Method) basicArguments() ([]any, bool) {
	switch m.ID {
	case BasicGetEmpty:
		return []any{&m.text}, true
	case BasicQos:
		return []any{&m.PrefetchSize, &m.PrefetchCount, &m.Global}, true
	case BasicConsume:
		return []any{&m.ticket, &m.Queue, &m.ConsumerTag, &m.NoLocal, &m.NoAck, &m.Exclusive, &m.NoWait, &m.Arguments}, true
	case BasicConsumeOk, BasicCancelOk:
		return []any{&m.ConsumerTag}, true
	case BasicCancel:
		return []any{&m.ConsumerTag, &m.NoWait}, true
	case BasicPublish:
		return []any{&m.ticket, &m.Exchange, &m.RoutingKey, &m.Mandatory, &m.Immediate}, true
	case BasicReturn:
		return []any{&m.ReplyCode, &m.ReplyText, &m.Exchange, &m.RoutingKey}, true
	case BasicDeliver:
		return []any{&m.ConsumerTag, &m.DeliveryTag, &m.Redelivered, &m.Exchange, &m.RoutingKey}, true
	case BasicGet:
		return []any{&m.ticket, &m.Queue, &m.NoAck}, true
	case BasicGetOk:
		return []any{&m.DeliveryTag, &m.Redelivered, &m.Exchange, &m.RoutingKey, &m.MessageCount}, true
	case BasicAck:
		return []any{&m.DeliveryTag, &m.Multiple}, true
	case BasicReject:
		return []any{&m.DeliveryTag, &m.Requeue}, true
	case BasicNack:
		return []any{&m.DeliveryTag, &m.Multiple, &m.Requeue}, true
	case BasicRecover, BasicRecoverAsync:
		return []any{&m.Requeue}, true
	}
	return nil, false
}

// ParseMethod decodes the payload of a method frame. On failure the error is an *Error
// and at most m.ID is set.
func ParseMethod(payload []byte) (m Method, err error) {
	err = m.parse(payload)
	return m, err
}

func (m *Method) parse(payload []byte) error {
	d := decoder{b: payload}
	m.ID = ID(d.number(4))
	args, known := m.arguments()
	if !known && d.err == nil {
		d.fail(CommandInvalid, "unknown method")
	}
	d.arguments(args)
	if err := d.finish(); err != nil {
		err.Cause = m.ID
		*m = Method{ID: m.ID}
		return err
	}
	return nil
}

// Append adds the method as a frame.
func (m Method) Append(b []byte, channel uint16) []byte {
	args, _ := m.arguments()
	b = binary.BigEndian.AppendUint16(append(b, FrameMethod), channel)
	b, at := openLength(b)
	b = appendArguments(binary.BigEndian.AppendUint32(b, uint32(m.ID)), args)
	return append(closeLength(b, at), frameEnd)
}
