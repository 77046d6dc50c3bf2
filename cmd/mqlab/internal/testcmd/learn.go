package testcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/survey"
)

// learner finds the flags that a test on the command line lacks.
type learner struct {
	*Tester
	test  *testFlags
	flags *pflag.FlagSet // bound to test
	added []string       // flags and their values in turn
}

// learn completes the flags of a test: the broker, and the queue or the topic.
func (a *Tester) learn(ctx context.Context, f *testFlags, flags *pflag.FlagSet) (err error) {
	if err := f.readSamples(); err != nil {
		return err
	}
	l := &learner{Tester: a, test: f, flags: flags}
	hasSource, hasMessage := f.queue+f.topic+f.request != "" || f.jobs(), (f.message+f.sample == "") != (f.send == "")
	isLocal := f.compose+f.image == "" && len(f.command) > 0
	if incomplete := !hasSource || f.lacksGroup(); incomplete && hasMessage && isLocal {
		err = l.findSource(ctx)
	}
	if err == nil && l.added != nil {
		a.Say("the whole command: %s", l.command(nil))
	}
	return err
}

func (f *testFlags) lacksGroup() bool { return f.topic != "" && f.group == "" }

// Note hides the secrets in a line of the survey, which may quote the program.
func (l *learner) Note(format string, args ...any) {
	l.Tester.Note("%s", filterOf(l.sketch()).Hide(fmt.Sprintf(format, args...)))
}

// set adds flags with their values.
func (l *learner) set(words ...string) (err error) {
	for pair := range slices.Chunk(words, 2) {
		err = cmp.Or(err, l.flags.Set(strings.TrimPrefix(pair[0], "--"), pair[1]))
	}
	l.added = append(l.added, words...)
	return err
}

// command returns the user's command line with the added flags, and with some more.
func (l *learner) command(more []string) string {
	return commandWith(l.sketch(), slices.Concat(l.added, more))
}

// lineBreaks spells the control characters of a quoted word, so that a copy of the line keeps them.
var lineBreaks = strings.NewReplacer("\n", `'$'\n''`, "\r", `'$'\r''`, "\t", `'$'\t''`)

// sketch returns a lab with the settings that the program needs to start.
func (l *learner) sketch() *labs.Lab {
	f := l.test
	test := &labs.Test{Command: f.command, Env: f.env, Servers: f.servers, Setup: f.setup, Mocks: f.mocks, Create: f.create}
	test.Copies, test.Reach = f.copies, f.reach
	return &labs.Lab{Scenario: labs.Scenario{Test: test}}
}

// findSource starts the program until it has subscribed.
func (l *learner) findSource(ctx context.Context) error {
	if err := cmp.Or(l.test.checkEarly(), checkVariables(l.sketch())); err != nil {
		return err
	}
	l.Status("looking for the program's queue or topic")
	var found survey.Found
	d, err := l.survey(ctx, func(p survey.Program, d brokers.Driver, at brokers.Address, protocol wire.Protocol) (err error) {
		found, err = p.Subscriptions(ctx, d, at, protocol)
		return err
	})
	l.Status("")
	if err != nil && l.test.send != "" {
		l.Say("For the worker of a job queue, add --server, as in --server redis.")
	}
	if err != nil {
		return exit.EnvironmentError(filterOf(l.sketch()).HideError(fmt.Errorf("find the program's queue or topic: %w", err)))
	}
	if !l.test.names(d) && d != defaultFor(d) {
		if err := l.set("--broker", d.Name()+"="+l.provider(d)); err != nil {
			return err
		}
	}
	return l.choose(d, found)
}

// choose sets the flags for the program's only subscription, or prints a command for each.
func (l *learner) choose(d brokers.Driver, found survey.Found) error {
	flagsFor := func(s wire.Subscription) []string {
		flags := flagsOf(d, s)
		if l.test.topic != "" {
			flags = flags[2:] // the command has --topic already
		}
		for _, name := range found.Created {
			if name != s.To && !slices.Contains(l.test.create, name) {
				flags = append(flags, "--create", name)
			}
		}
		return flags
	}
	if topic := l.test.topic; topic != "" {
		found.Subscriptions = slices.DeleteFunc(found.Subscriptions, func(s wire.Subscription) bool { return s.To != topic })
	}
	if len(found.Subscriptions) == 0 { // the test says what the program reads instead
		return nil
	}
	subs := l.test.addressed(found)
	if len(subs) == 1 {
		return l.set(flagsFor(subs[0])...)
	}
	l.Say("The program has %d subscriptions. Choose one:", len(subs))
	for _, s := range subs {
		routes := found.Routes[s]
		if len(routes) < 2 || !l.test.seeksRoute() {
			routes = []message.Route{{}}
		}
		for _, r := range routes {
			l.Say("  %s", l.command(append(flagsFor(s), r.Flags()...)))
		}
	}
	if l.test.topic != "" {
		return exit.Usagef("name the group to test with --group")
	}
	return exit.Usagef("name the queue or topic to test")
}

// defaultFor returns the product that a test gets which names only its kind of destination.
func defaultFor(d brokers.Driver) brokers.Driver {
	all := products.Drivers()
	return all[slices.IndexFunc(all, func(o brokers.Driver) bool { return brokers.NameKey(o).Name == brokers.NameKey(d).Name })]
}

// provider returns the provider that the user has chosen for a product. An address may hold a password,
// so it stays in its variable.
func (l *learner) provider(d brokers.Driver) string {
	choices, provider := l.test.broker, "auto"
	if choices == nil {
		choices = strings.Split(os.Getenv(compose.EnvChoice), ",")
	}
	for _, choice := range choices {
		if choice = strings.TrimPrefix(choice, d.Name()+"="); choice != "" && !strings.ContainsAny(choice, "=:") {
			provider = choice
		}
	}
	return provider
}

func readsQueue(d brokers.Driver) bool { return brokers.NameKey(d).Name == brokers.QueueKey }

func flagsOf(d brokers.Driver, s wire.Subscription) []string {
	switch {
	case readsQueue(d):
		return []string{"--queue", s.To}
	case s.By == "":
		return []string{"--topic", s.To}
	}
	return []string{"--topic", s.To, "--group", s.By}
}

type surveyRun func(survey.Program, brokers.Driver, brokers.Address, wire.Protocol) error

// survey runs the program on a private broker of the kind that the test will get.
func (l *learner) survey(ctx context.Context, run surveyRun) (d brokers.Driver, err error) {
	lab, err := l.sketch().Expanded(os.LookupEnv)
	if err != nil {
		return nil, err
	}
	o, err := l.Opener()
	if err != nil {
		return nil, err
	}
	defer l.close(o)
	p := survey.Program{Test: lab.Scenario.Test, Patience: cmp.Or(l.test.timeout, timing.DefaultPatience)}
	p.State, p.Disposable, p.MoreProbes = o.State, l.test.disposable, l.test.probes
	p.Message, _ = l.test.bodyOf(l.test.message) // checkEarly has read the file
	p.Console = l
	world := &survey.World{Login: cmp.Or(l.test.login, os.Getenv(products.EnvLogin)), Note: l.noteSurvey}
	defer func() { l.Mention(world.Stop()) }()
	if err = world.Start(ctx, &p); err == nil {
		d, err = l.product(ctx, &p, world)
	}
	if err != nil {
		return nil, err
	}
	o.Note = func(string) {}
	choices, _ := compose.ParseChoices(products.Registry(), l.test.broker) // checkEarly has reported any error
	broker, err := o.OpenForTest(ctx, d.Name(), choices, compose.TestNeeds{Disposable: l.test.disposable})
	if err != nil {
		return nil, err
	}
	defer func() { l.Mention(broker.Release()) }()
	protocol := *products.ProtocolOf(d.Name())
	protocol.Login = cmp.Or(l.test.login, protocol.Login)
	if err := world.SetUp(ctx, protocol, broker.Origin().Address.URL()); err != nil {
		return nil, err
	}
	return d, run(p, d, broker.Origin().Address, protocol)
}

// product returns the product that --broker names, or else the product that the set-up or the program looks for.
// It clears a set-up that has finished without a broker.
func (l *learner) product(ctx context.Context, p *survey.Program, world *survey.World) (brokers.Driver, error) {
	if i := slices.IndexFunc(products.Drivers(), l.test.names); i >= 0 {
		return products.Drivers()[i], nil
	}
	if i := slices.IndexFunc(products.Drivers(), l.test.recordedOn); i >= 0 {
		return products.Drivers()[i], nil
	}
	if strings.Contains(strings.Join(slices.Concat(p.Env, p.Command, []string{p.Setup}), " "), "${broker.url}") {
		return products.Drivers()[0], nil // the address has the scheme of a product, so the program cannot choose
	}
	none := *products.ProtocolOf(brokers.NoProduct)
	err := world.SetUp(ctx, none, &url.URL{})
	if proxy := p.Fence.Broker; proxy != nil && proxy.Sought() != 0 {
		l.Mention(world.Stop()) // the set-up runs again, and a migration may need empty servers
		return products.At(proxy.Sought()), world.Start(ctx, p)
	}
	if err != nil {
		return nil, err
	}
	p.Setup = ""
	port, err := p.Product(ctx, none)
	return products.At(port), err
}
