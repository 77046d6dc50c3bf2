// Package wire is a proxy between an unmodified program and its broker. A tap reads the
// broker's protocol and reports to a watcher. A message or an ack continues on its way when
// the watcher returns, so the watcher can hold the program at an exact point.
//
// # Blind spots
//
//   - An event counts as published when the proxy lets it pass. The proxy knows only the queues and the bindings that the
//     program declares itself, so it misses a transient queue of another service.
//   - On RabbitMQ, a publish without confirms is refused by closing its channel. A consumer that acknowledges on that
//     channel passes, although a full queue would drop its event silently.
//   - On Pulsar, all topics move into the namespace of the broker's URL, and have a single partition.
package wire

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/internal/message"
)

// Delivery is a message on its way to the program.
type Delivery struct {
	Body        []byte
	ID          string   // empty if the message has no ID
	From        string   // the queue or topic
	At          Position // zero in a queue
	Labels      string   // the key, and the values of headers and properties
	Redelivered string   // the broker's mark: true, false, or empty if the broker has no mark
	Settled     bool     // auto-ack: the broker forgets the message on delivery
	Groupless   bool     // as in Subscription
	Nacked      bool     // the program has given it back with basic.nack, and not with basic.reject
}

// Publication is a message that the program sends.
type Publication struct {
	To     string // the queue or topic; in RabbitMQ EXCHANGE/ROUTING-KEY if it goes through an exchange
	Labels string // the values of headers and properties
	Body   []byte
	// Expires is set for a message with its own time to live. Delayed is set for a message
	// that an exchange holds back.
	Expires, Delayed bool
	// Returned is set for a copy that the broker makes of a message whose handling has failed.
	Returned bool
	// Transient is set if a restart of the broker removes the message.
	Transient bool
	// Unconfirmed is set if the program has asked for no answer, and so cannot notice a failure.
	Unconfirmed bool
	// Half is set for the commit of a half message. If the commit is lost, the broker asks the program.
	Half bool
	// Sample returns the whole message. Call it only while the tap waits for the watcher.
	Sample func() message.Sample
}

// Subscription describes how the program reads a queue or topic.
type Subscription struct {
	To        string // the queue or topic
	By        string // the consumer group, if known
	Filter    string // selects the messages for this member, such as RocketMQ's tags; empty: all messages
	Settled   bool   // messages are not acknowledged
	Alone     bool   // no other consumer can read at the same time
	Groupless bool   // the program has assigned itself the partitions
	Standby   bool   // the member has joined its group and may get no partition
	Transient bool   // the program has declared the queue as not durable
	Vanishes  bool   // the broker deletes the queue when its last consumer leaves
	Revocable bool   // the tap can end the subscription; see ErrDismiss
	Implicit  bool   // the client has added the subscription itself, as RocketMQ's does for its retry topic
	Prefetch  int    // how many may be unacknowledged; 0: any number
	// Lease is the time after which the broker takes a message from a slow handler, and Silence is
	// that time for a client without heartbeats. Both are 0 if only the client knows such a time.
	Lease, Silence time.Duration
}

// IsPrivate reports whether a queue looks like a framework's own, such as one for replies. A server-named queue with a
// binding does not.
func (s Subscription) IsPrivate() bool {
	_, bound := message.OfAlias(s.To)
	return !bound && (s.Vanishes || strings.HasPrefix(s.To, reserved))
}

// reserved begins the names that an AMQP broker keeps for itself, such as that for replies without a queue.
const reserved = "amq."

// Watcher observes all connections of a program. Its methods are
// called from several goroutines. An error ends the connection.
type Watcher interface {
	Subscribed(Subscription)
	// Refused is called when the tap cannot follow a connection and ends it.
	Refused(why error)
	// Missing is called when the program has asked for a queue or topic that is not there.
	Missing(name string)
	// Delivered is called before the program gets the message.
	Delivered(ctx context.Context, d *Delivery) error
	// Acknowledged is called when the program has acknowledged messages; pass hands
	// the command on to the broker. sent holds the messages of the same transaction.
	Acknowledged(ctx context.Context, ds []*Delivery, sent []Publication, pass func() error) error
	// GivenBack is called when the program has refused messages, before the broker
	// gets the command. again is set if the broker must redeliver the messages.
	GivenBack(ds []*Delivery, again bool) error
	// Published is called when the program sends messages, before the broker gets them. The
	// broker gets all of the messages or none.
	Published(ctx context.Context, sent []Publication) error
}

// Forward reports a command's acks and publishes to a watcher, and calls pass unless the
// watcher objects.
func Forward(ctx context.Context, w Watcher, acked []*Delivery, sent []Publication, pass func() error) error {
	if len(acked) > 0 {
		return w.Acknowledged(ctx, acked, sent, pass)
	}
	if len(sent) > 0 {
		if err := w.Published(ctx, sent); err != nil {
			return err
		}
	}
	return pass()
}

// Pacer is a Watcher that makes a quiet topic look like a busy topic: messages come in batches,
// and long polls end early while messages are uncommitted.
type Pacer interface {
	// Withhold reports whether a fetch must come back empty, so that a later fetch brings more
	// messages at once. Withhold may wait briefly.
	Withhold() bool
}

// Settling reports whether a watcher is about to skip minutes of the program's time. A tap must then keep the
// client from running into its timeouts.
func Settling(w Watcher) bool {
	s, ok := w.(interface{ Settling() bool })
	return ok && s.Settling()
}

// Withhold calls the method of that name if w is a Pacer.
func Withhold(w Watcher) bool {
	p, ok := w.(Pacer)
	return ok && p.Withhold()
}

// Forewarned is a Watcher that wants to know whether events are to be expected.
type Forewarned interface {
	// MayPublish is called when the program declares a queue. It is called without a name for
	// an exchange, publisher confirms, a second channel and a producer.
	MayPublish(queue string)
}

// MayPublish calls the method of that name if w is Forewarned.
func MayPublish(w Watcher, queue string) {
	if f, ok := w.(Forewarned); ok {
		f.MayPublish(queue)
	}
}

// The errors with which Watcher.Published asks the tap for a fault. They do not end the connection
// by themselves.
var (
	// ErrRefuse keeps the messages from the broker. The program gets the answer of a broker that
	// refuses the messages for good.
	ErrRefuse = errors.New("refuse the messages")
	// ErrLoseConfirm passes the messages on, drops the broker's confirm when that has arrived, and
	// breaks the connection. The tap ignores this error for unconfirmed messages.
	ErrLoseConfirm = errors.New("lose the confirm")
)

// ErrDismiss is the error with which Watcher.Acknowledged asks the tap to end a revocable subscription, as the
// broker might. RabbitMQ cancels the consumer. Kafka removes the member from its group, and refuses the commit.
var ErrDismiss = errors.New("end the subscription")

// Witness is a Watcher that wants to know the broker's objections.
type Witness interface {
	// NotTaken is called when the broker has not kept messages that the watcher has let pass. The
	// call comes before the program gets the broker's answer.
	NotTaken(sent []Publication, why string)
	// Complained is called when the broker closes a channel or refuses a commit. why is the broker's text.
	Complained(why string)
}

// Unwatched is a Watcher that lets everything pass.
type Unwatched struct{}

// Subscribed does nothing.
func (Unwatched) Subscribed(Subscription) {}

// Refused does nothing.
func (Unwatched) Refused(error) {}

// Missing does nothing.
func (Unwatched) Missing(string) {}

// Delivered lets the message pass.
func (Unwatched) Delivered(context.Context, *Delivery) error { return nil }

// Acknowledged lets the acknowledgement pass.
func (Unwatched) Acknowledged(_ context.Context, _ []*Delivery, _ []Publication, pass func() error) error {
	return pass()
}

// GivenBack lets the refusal pass.
func (Unwatched) GivenBack([]*Delivery, bool) error { return nil }

// Published lets the message pass.
func (Unwatched) Published(context.Context, []Publication) error { return nil }

// Tap follows one connection. Each of its methods copies one direction until it
// ends.
type Tap interface {
	FromProgram(ctx context.Context, from io.Reader, to io.Writer) error
	FromBroker(ctx context.Context, from io.Reader, to io.Writer) error
}

// Doorkeeper is a tap whose logins take several round trips. The program and the proxy may log
// in differently, or not at all.
type Doorkeeper interface {
	// LogIn runs before the tap's other methods. known is Protocol.Login. unread holds the
	// program's first request after the login, if LogIn has read that request.
	LogIn(ctx context.Context, program, broker io.ReadWriter, known string) (unread []byte, err error)
}

// Bystander is a tap whose clients keep connections that play no part in consuming.
type Bystander interface {
	// Uninvolved reports whether the connection has carried neither a fetch nor an ack.
	Uninvolved() bool
}

// Leaver is a tap with its own way to end a connection. For other taps the proxy closes its
// sending side and waits for the broker to hang up.
type Leaver interface {
	// Leave closes the connection in order after the program has gone. If Leave returns true,
	// FromBroker returns when the broker has carried out every command.
	Leave(to io.Writer) bool
}

// Announcer is a tap whose broker tells its clients when it shuts down.
type Announcer interface {
	// AnnounceShutdown sends the broker's notice to the program, and reports whether the connection was open.
	// FromProgram returns when the program has answered.
	AnnounceShutdown() bool
}

// Meanwhile runs f, and calls alive at every interval until f returns.
func Meanwhile(every time.Duration, alive, f func() error) error {
	var mu sync.Mutex
	var beat *time.Timer
	var over bool
	var failed error
	mu.Lock()
	beat = time.AfterFunc(every, func() {
		mu.Lock()
		defer mu.Unlock()
		if !over && failed == nil {
			failed = alive()
			beat.Reset(every)
		}
	})
	mu.Unlock()
	err := f()
	beat.Stop()
	mu.Lock()
	defer mu.Unlock()
	over = true
	return errors.Join(failed, err)
}
