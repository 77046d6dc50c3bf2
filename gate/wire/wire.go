// Package wire is the gate in front of a program that knows nothing of it: a
// proxy between the program and its broker. What passes is read by a tap, which
// knows the broker's protocol, and told to a watcher, which may take its time: a
// message or an acknowledgement goes on when the watcher has returned.
package wire

import (
	"context"
	"errors"
	"io"
	"net/url"
	"sync"
	"time"
)

// Delivery is a message on its way to the program.
type Delivery struct {
	Body        []byte
	ID          string // the message's own, if it has one
	From        string // the queue, if the tap knows it
	Labels      string // the values of headers and properties
	Redelivered string // the broker's mark: true, false, or nothing where it has none
	Settled     bool   // the broker forgets it as soon as it is sent
}

// Publication is a message that the program sends.
type Publication struct {
	To     string // the queue or topic; in RabbitMQ EXCHANGE/ROUTING-KEY if it goes through an exchange
	Labels string // the values of headers and properties
	Body   []byte
	// Expires is set for a message with its own time to live. Delayed is set for a message
	// that an exchange holds back.
	Expires, Delayed bool
	// Committed means that the broker has the message already, as a part of a transaction.
	Committed bool
}

// Subscription is what the program has asked for.
type Subscription struct {
	To        string // the queue or topic
	By        string // the group that reads it, if there are such and it is known
	Settled   bool   // messages are not acknowledged
	Alone     bool   // nobody else can read at the same time
	Transient bool   // it ends with the broker, as the program has declared it
	Vanishes  bool   // it is deleted with its messages when its last consumer goes
	Prefetch  int    // how many may be unacknowledged; 0: any number
}

// Watcher is told what passes on all connections of a program. Its methods are
// called from several goroutines. An error ends the connection.
type Watcher interface {
	Subscribed(Subscription)
	// Refused is called when a connection cannot be followed, and so is ended.
	Refused(why error)
	// Missing is called when the program has asked for a queue or topic that is not there.
	Missing(name string)
	// Delivered is called before the program gets the message.
	Delivered(ctx context.Context, d *Delivery) error
	// Acknowledged is called when the program has acknowledged messages; pass hands
	// the word on to the broker.
	Acknowledged(ctx context.Context, ds []*Delivery, pass func() error) error
	// GivenBack is called when the program has refused messages, before the broker
	// knows; again says whether they are to come again.
	GivenBack(ds []*Delivery, again bool) error
	// Published is called when the program sends a message of its own, before the
	// broker gets the message.
	Published(p Publication) error
}

// Forewarned is a Watcher that wants to know whether events are to be expected.
type Forewarned interface {
	// MayPublish is called when the program declares a queue. It is called without a name for
	// an exchange, for publisher confirms and for a second channel.
	MayPublish(queue string)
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
func (Unwatched) Acknowledged(_ context.Context, _ []*Delivery, pass func() error) error {
	return pass()
}

// GivenBack lets the refusal pass.
func (Unwatched) GivenBack([]*Delivery, bool) error { return nil }

// Published lets the message pass.
func (Unwatched) Published(Publication) error { return nil }

// Tap follows one connection. Each of its methods copies one direction until it
// ends.
type Tap interface {
	FromProgram(ctx context.Context, from io.Reader, to io.Writer) error
	FromBroker(ctx context.Context, from io.Reader, to io.Writer) error
}

// Leaver is a tap whose broker can drop the last commands of a broken connection.
type Leaver interface {
	// Leave closes the connection in order after the program has gone. If Leave returns true,
	// FromBroker returns when the broker has carried out every command.
	Leave(to io.Writer) bool
}

// Through opens the way to a server, HOST:PORT, through the proxy.
type Through func(server string) (port int, err error)

// Protocol is what differs by product.
type Protocol struct {
	// Port is where a program looks for the broker when nobody tells it.
	Port int
	// Secure is the usual port for TLS, and Beside are those of the broker's other servers,
	// such as its web page. Zero and nil where no tracer leads the program.
	Secure int
	Beside []int
	// Greeting starts every connection. It is empty if programs of this protocol are not traced.
	Greeting string
	// Schemes begin the addresses of such a broker, as in amqp://.
	Schemes []string
	// Bare says that programs expect HOST:PORT all the same.
	Bare bool
	// Names are parts of the names of variables that say where it is, in capitals.
	Names []string
	// Tap makes the tap of a new connection; the program's login and virtual host
	// give way to those of the broker's address, and the addresses that the broker
	// names to the proxy's: through is the port of 127.0.0.1 that leads there.
	Tap func(w Watcher, broker *url.URL, through Through) Tap
	// Expects says that programs expect their queue or topic to be there.
	Expects bool
	// Bury makes the broker forget a program that has ended without a goodbye, and
	// says what it did; else the next one would wait until it is missed. Nil where the
	// end of the connections is enough.
	Bury func(ctx context.Context, broker *url.URL) (done string, err error)
}

// Meanwhile lets f take its time, and calls alive every so often until it returns.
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
