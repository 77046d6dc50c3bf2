package tap

import (
	"errors"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/observe/wire"
)

// The error codes of PulsarApi.proto with which the tap refuses messages.
const (
	checksumError    = 9
	invalidTxnStatus = 21
	notAllowed       = 22
)

// none is the protocol's -1.
const none = ^uint64(0)

// ticket connects a SEND or an END_TXN with its response.
type ticket struct {
	producer uint64 // none for a transaction
	number   uint64 // the sequence ID, or the request ID of a transaction
}

// flight is a command with messages that has no response yet.
type flight struct {
	ticket
	sent    []wire.Publication
	refusal []byte // the tap's own response; see wire.ErrRefuse
	lost    bool   // see wire.ErrLoseConfirm
}

func ticketOf(f pulsar.Frame) ticket {
	if f.Kind == pulsar.EndTransaction || f.Kind == pulsar.EndTransactionResponse {
		return ticket{none, f.Number(1, 0)}
	}
	return ticket{f.Number(1, 0), f.Number(2, 0)}
}

// depart notes a command with messages. fault is the result of the watcher.
func (t *tap) depart(f pulsar.Frame, sent []wire.Publication, fault error) {
	if len(sent) == 0 {
		return
	}
	t.flying.Lock()
	defer t.flying.Unlock()
	x := flight{ticket: ticketOf(f), sent: sent, lost: errors.Is(fault, wire.ErrLoseConfirm)}
	if errors.Is(fault, wire.ErrRefuse) {
		x.refusal = t.refusal(f)
	}
	t.flights = append(t.flights, x)
}

// refusal returns the response that makes a client give up a message. The C++ library, which also
// serves Python and Node.js, sends the message again after every error but a wrong checksum.
func (t *tap) refusal(f pulsar.Frame) []byte {
	const why = "mqlab refuses this message"
	b := pulsar.Body(nil).Number(1, f.Number(1, 0)).Number(2, f.Number(2, 0))
	if f.Kind == pulsar.EndTransaction {
		b = b.Number(3, f.Number(3, 0)).Number(4, invalidTxnStatus).Text(5, why)
		return pulsar.Append(nil, pulsar.EndTransactionResponse, b, nil)
	}
	code := uint64(notAllowed)
	if strings.Contains(t.client, "CPP") {
		code = checksumError
	}
	return pulsar.Append(nil, pulsar.SendError, b.Number(3, code).Text(4, why), nil)
}

// land follows the response to a flight. The error wire.ErrLoseConfirm breaks the connection.
func (t *tap) land(f pulsar.Frame) error {
	var x flight
	t.flying.Lock()
	if at := slices.IndexFunc(t.flights, func(x flight) bool { return x.ticket == ticketOf(f) }); at >= 0 {
		x = t.flights[at]
		t.flights = slices.Delete(t.flights, at, at+1)
	}
	t.flying.Unlock()
	switch id, _ := pulsar.Decode(f.Blob(3)); {
	case f.Kind == pulsar.SendError:
		wire.NotTaken(t.watch, x.sent, f.Text(4))
	case f.Kind == pulsar.EndTransactionResponse && f.Has(4):
		wire.NotTaken(t.watch, x.sent, f.Text(5))
	case f.Kind == pulsar.SendReceipt && id.Number(2, 0) == none:
		wire.NotTaken(t.watch, x.sent, "the broker has dropped the message, as it does with a duplicate")
	}
	if x.lost {
		return wire.ErrLoseConfirm
	}
	return nil
}

// dueRefusals returns the refusals that no earlier flight of their producer waits before. A client
// expects the responses in the order of its messages.
func (t *tap) dueRefusals() (frames []byte) {
	t.flying.Lock()
	defer t.flying.Unlock()
	waits := map[uint64]bool{}
	t.flights = slices.DeleteFunc(t.flights, func(x flight) bool {
		if waits[x.producer] = waits[x.producer] || x.refusal == nil; waits[x.producer] {
			return false
		}
		frames = append(frames, x.refusal...)
		return true
	})
	return frames
}
