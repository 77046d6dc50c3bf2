package testcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/discover"
)

// recordFlags are the flags of record. Those that a test has too are in test.
type recordFlags struct {
	test         testFlags
	from, output string
	count        int
	earlier      bool
	address      brokers.Address // zero for a command
}

func (a *Tester) recordCommand() *cobra.Command {
	var f recordFlags
	c := &cobra.Command{
		Use: "record --broker BROKER [flags] [-- COMMAND...]", Short: "save real messages for test --sample",
		Long: "record saves messages with their body, key, headers, properties and route.\n\n" +
			"With a broker's URL, record copies the new messages of a topic or an exchange. It changes no routing, and\n" +
			"commits no offset. It ends after --count messages, after --timeout, or at Ctrl-C.\n\n" +
			"With a command, record saves what the command publishes in the sandbox. It ends with the command, after\n" +
			"--timeout, or at Ctrl-C. If the command has written data, the file names it, and a test runs it again.\n\n" +
			"Secrets in headers and bodies are replaced. An existing file is never changed.",
		Example: `  mqlab record --broker kafka://localhost:9092 --topic orders
  mqlab record --broker amqp://localhost --exchange events --routing-key order.paid
  mqlab record --broker kafka -- python3 place_order.py`,
	}
	c.RunE = exit.Interruptible(func(ctx context.Context, command []string) error {
		f.test.command = command
		if err := f.complete(); err != nil {
			return exit.With(exit.Usage, err)
		}
		return a.record(ctx, &f)
	})
	s, t := c.Flags(), &f.test
	ofTest := t.flags()
	s.SortFlags = false
	s.SetInterspersed(false)
	s.StringVar(&f.from, "broker", "", "the URL of your `BROKER`; with a command, only the product's name")
	s.StringVar(&t.topic, "topic", "", "save the messages of `TOPIC`")
	s.StringVar(&t.queue, "queue", "", "save the messages that the bindings of `QUEUE` bring, or that the command sends straight to it")
	s.StringVar(&t.route.Exchange, "exchange", "", "save the messages of the exchange `NAME`")
	s.StringVar(&t.route.RoutingKey, "routing-key", "", "only those with this `KEY`")
	s.StringVar(&t.route.Tag, "tag", "", "only those with this `TAG`")
	s.BoolVar(&f.earlier, "earlier", false, "begin with the oldest message that the topic keeps")
	s.IntVar(&f.count, "count", 20, "save at most `N` messages")
	s.DurationVar(&t.timeout, "timeout", 5*time.Minute, "end after this time")
	s.StringVar(&f.output, "output", "sample.yaml", "write the messages to `FILE`")
	for _, name := range []string{"env", "setup", "server", "copy", "login", "mock", "reach", "disposable", "sandbox"} {
		s.AddFlag(ofTest.Lookup(name))
	}
	return c
}

// complete checks the flags, and finds the driver.
func (f *recordFlags) complete() (err error) {
	t := &f.test
	t.broker = []string{f.from}
	if len(t.command) > 0 {
		t.broker = []string{f.from + "=simulated"}
	}
	i := slices.IndexFunc(products.Drivers(), t.names)
	switch isURL := strings.Contains(f.from, "://"); {
	case len(t.command) > 0 && (isURL || i < 0):
		return fmt.Errorf("with a command, --broker must be one of %s", strings.Join(products.Registry().Names(), ", "))
	case len(t.command) == 0 && (!isURL || i < 0):
		return errors.New("record requires a broker's URL, as in --broker kafka://localhost:9092, or a command after --")
	case isURL:
		f.address, err = brokers.ParseAddress(f.from)
	}
	t.driver = products.Drivers()[i]
	return cmp.Or(err, f.checkSelection(), f.checkOutput())
}

func (f *recordFlags) checkSelection() error {
	t := &f.test
	_, hasExchanges := t.driver.(brokers.Exchanger)
	_, hasTags := t.driver.(brokers.Tagger)
	switch {
	case hasExchanges && t.topic != "":
		return fmt.Errorf("%s has no topic; use --exchange or --queue", t.driver.Name())
	case !hasExchanges && t.queue+t.route.Exchange+t.route.RoutingKey != "":
		return fmt.Errorf("%s has no queue, exchange or routing key; use --topic", t.driver.Name())
	case !hasTags && t.route.Tag != "":
		return fmt.Errorf("%s has no tag", t.driver.Name())
	case t.queue != "" && t.route != message.Route{}:
		return errors.New("--queue cannot be combined with --exchange or --routing-key")
	case f.earlier && (hasExchanges || f.address.IsZero()):
		return errors.New("--earlier requires a topic on a running broker")
	case !f.address.IsZero() && t.topic+t.queue+t.route.Exchange == "":
		return errors.New("record requires --topic, --exchange or --queue")
	}
	return nil
}

func (f *recordFlags) checkOutput() error {
	if f.count < 1 || f.count > samples.MostMessages {
		return fmt.Errorf("--count must be between 1 and %d", samples.MostMessages)
	}
	if f.test.timeout <= 0 {
		return errors.New("--timeout must be positive")
	}
	if _, err := os.Stat(f.output); err == nil {
		return fmt.Errorf("%s exists; delete it, or name another file with --output", f.output)
	}
	if _, err := os.Stat(filepath.Dir(f.output)); err != nil {
		return fmt.Errorf("--output: %w", err)
	}
	return nil
}

// record saves what has arrived, also after an error.
func (a *Tester) record(ctx context.Context, f *recordFlags) (err error) {
	ctx, stop := context.WithTimeout(ctx, f.test.timeout)
	defer stop()
	l := &learner{Tester: a, test: &f.test}
	r := &recording{Console: a.Console, flags: f, filter: filterOf(l.sketch()), file: samples.File{Broker: f.test.driver.Name()}}
	if f.address.IsZero() {
		r.full = func() { a.Say("that is enough; mqlab waits for the end of the command, or for Ctrl-C") }
		take := func(ctx context.Context, p discover.Program, d brokers.Driver, at brokers.Address, protocol wire.Protocol) error {
			wrote, err := p.Record(ctx, d, at, protocol, discover.Recording{Take: r.take})
			if wrote {
				r.file.Producer = &scenario.SampleProducer{Command: f.test.command, Env: f.test.env, Folder: folderFrom(f.output)}
			}
			return err
		}
		defer a.stopSearched()
		err = l.withSearch(ctx, func(ctx context.Context, s search) error { return s.run(ctx, take) })
	} else {
		r.full = stop
		err = a.listen(ctx, f, r.take)
	}
	if ctx.Err() != nil {
		err = nil
	}
	if err = cmp.Or(err, r.save()); err != nil {
		return exit.EnvironmentError(r.filter.HideError(fmt.Errorf("record: %w", err)))
	}
	return nil
}

func (a *Tester) listen(ctx context.Context, f *recordFlags, take func(message.Sample)) error {
	t := &f.test
	return t.driver.(brokers.Listener).Listen(ctx, f.address, brokers.Listening{
		Topic: t.topic, Earlier: f.earlier, Queue: t.queue, Route: t.route, Take: take,
		Ready: func() {
			a.Say("waiting for %d message(s) of %s; Ctrl-C saves those so far", f.count, t.topic+t.queue+t.route.Exchange)
		},
	})
}
