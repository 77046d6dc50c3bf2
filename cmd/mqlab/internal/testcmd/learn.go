package testcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/discover"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// learner finds the flags that a test on the command line lacks.
type learner struct {
	*Tester
	test  *testFlags
	flags *pflag.FlagSet // bound to test
	added []string       // flags and their values in turn
	// settings are those of a service in a container, once it has started.
	settings []string
}

// learn completes the flags of a test: the broker, and the queue or the topic.
func (a *Tester) learn(ctx context.Context, f *testFlags, flags *pflag.FlagSet) (err error) {
	if err := f.readSamples(); err != nil {
		return err
	}
	l := &learner{Tester: a, test: f, flags: flags}
	hasSource, hasMessage := f.queue+f.topic+f.request != "" || f.jobs(), (f.message+f.sample+f.messagesFrom == "") != (f.send == "")
	canStart := f.compose+f.image != "" || len(f.command) > 0
	lacksSource := (!hasSource || f.lacksGroup()) && hasMessage
	if f.needsSurvey() && !lacksSource && f.driver == nil {
		err = f.choose()
	}
	if err == nil && canStart && (lacksSource || f.needsSurvey()) {
		err = l.findSource(ctx)
	}
	if err == nil && l.added != nil && f.file == "" {
		a.Say("the whole command: %s", l.command(nil))
	}
	return err
}

func (f *testFlags) lacksGroup() bool { return f.topic != "" && f.group == "" }

func (l *learner) filter() *secret.Filter { return filterOf(l.sketch(), l.settings...) }

// remark hides the secrets in a line of the search, which may quote the program.
func (l *learner) remark(r Remark) {
	line := l.filter().Hide(r.Text)
	if !r.OfSandbox {
		l.Note("%s", line)
		return
	}
	l.noteSandbox(line)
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
func (l *learner) sketch() *scenario.Lab {
	f := l.test
	test := &scenario.Test{Command: f.command, Env: f.env, Servers: f.servers, Setup: f.setup, Mocks: f.mocks, Create: f.create}
	test.Copies, test.Reach, test.MoreProbes, test.Events, test.Invariants = f.copies, f.reach, f.probes, f.events, f.invariants
	test.Compose, test.ComposeFile, test.Image = f.compose, f.composeFile, f.image
	if f.needsSurvey() {
		test.Samples, test.Producer, test.Route, test.Ignore = f.surveyedSamples(), f.producer(), f.route, f.ignore
	}
	return &scenario.Lab{Scenario: scenario.Scenario{Test: test, Seed: f.seed}}
}

// findSource starts the program until it has subscribed.
func (l *learner) findSource(ctx context.Context) error {
	if err := cmp.Or(l.test.checkEarly(), checkVariables(l.sketch())); err != nil {
		return err
	}
	l.Status("looking for the program's queue or topic")
	var r searchResult
	err := l.withSearch(ctx, func(ctx context.Context, s search) (err error) {
		s.Surveys, s.Tested, s.Limit = l.test.needsSurvey(), l.test.queue+l.test.topic, l.test.Budget/3 // the rest is for the faults
		if s.Test.InContainer() {
			r, err = l.searchInContainer(ctx, s)
		} else {
			if l.test.runsNext {
				s.keep = func(w *discover.World) { l.found.world = w }
			}
			r = s.subscriptions(ctx)
		}
		if r.Failure != "" {
			return errors.New(r.Failure)
		}
		return err
	})
	if l.Status(""); ctx.Err() != nil {
		return exit.EnvironmentError(errors.New("interrupted"))
	}
	if err != nil && l.test.send != "" {
		l.Say("For the worker of a job queue, add --server, as in --server redis.")
	}
	if err != nil {
		return exit.EnvironmentError(l.filter().HideError(fmt.Errorf("%s: %w", l.test.goalOfSearch(), err)))
	}
	d, _ := products.Registry().Driver(r.Product) // the search has used it
	if !l.test.names(d) && d != defaultFor(d) {
		if err := l.set("--broker", d.Name()+"="+l.provider(d)); err != nil {
			return err
		}
	}
	if l.test.needsSurvey() {
		return l.takeKinds(d, r)
	}
	return l.choose(d, r.found())
}

func (f *testFlags) goalOfSearch() string {
	if f.needsSurvey() {
		return "find the kinds of message"
	}
	return "find the program's queue or topic"
}

// choose sets the flags for the program's only subscription, or prints a command for each.
func (l *learner) choose(d brokers.Driver, found discover.Found) error {
	flagsFor := func(s wire.Subscription) []string {
		flags := flagsOf(d, s)
		if l.test.topic != "" {
			flags = flags[2:] // the command has --topic already
		}
		for _, name := range l.test.toCreate(found, s) {
			flags = append(flags, "--create", name)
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

// toCreate returns the further queues or topics that the test of a subscription must create.
func (f *testFlags) toCreate(found discover.Found, s wire.Subscription) []string {
	return slices.DeleteFunc(slices.Clone(found.Created), func(name string) bool { return name == s.To || slices.Contains(f.create, name) })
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
		choice = strings.TrimPrefix(choice, d.Name()+"=")
		if choice != "" && !strings.ContainsAny(choice, "=:") {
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

// withSearch calls use with the search for the program, whose broker is of the kind that the test will get.
// The caller must call stopSearched.
func (l *learner) withSearch(ctx context.Context, use func(context.Context, search) error) error {
	lab, err := l.sketch().Expanded(os.LookupEnv)
	if err != nil {
		return err
	}
	o, err := l.Opener()
	if err != nil {
		return err
	}
	l.found = &searched{opener: o, images: &container.Images{Provider: containers(o), Opener: o}}
	ctx = project.With(ctx, l.found.images)
	f := l.test
	s := search{Test: lab.Scenario.Test, Login: cmp.Or(f.login, os.Getenv(products.EnvLogin)), Patience: cmp.Or(f.timeout, timing.DefaultPatience)}
	s.Test.Disposable, s.Seed, s.state, s.note = f.disposable, lab.Scenario.Seed, o.State, l.remark
	s.Message, _ = f.bodyOf(f.message) // checkEarly has read the file
	for _, d := range products.Drivers() {
		if s.Product == "" && (f.names(d) || f.recordedOn(d) || f.driver == d) {
			s.Product = d.Name()
		}
	}
	silent := *o
	silent.Note = nil
	choices, _ := compose.ParseChoices(products.Registry(), f.broker) // checkEarly has reported any error
	s.open = func(ctx context.Context, product string) (brokers.Control, error) {
		return silent.OpenForTest(ctx, product, choices, f.disposable)
	}
	return use(ctx, s)
}

// searchInContainer starts the service, and leaves it running for the test.
func (l *learner) searchInContainer(ctx context.Context, s search) (r searchResult, err error) {
	var candidates []string
	for _, d := range products.Drivers() {
		if s.Product == "" || s.Product == d.Name() {
			candidates = append(candidates, d.Name())
		}
	}
	service, err := l.startService(ctx, s.Test, candidates...)
	if err != nil {
		return r, err
	}
	l.found.service = service
	l.settings = service.Settings()
	host := &Host{note: s.note, open: func(product string) (brokers.Control, error) { return s.open(ctx, product) }}
	v, err := service.visit(ctx, greeting{Build: l.Build, Searches: true}, host)
	if err != nil {
		return r, err
	}
	err = errors.Join(json.NewEncoder(v).Encode(s), json.NewDecoder(v).Decode(&r))
	if r.Failure != "" {
		r.Failure = service.Explain(errors.New(r.Failure)).Error()
	}
	return r, errors.Join(cmp.Or(ctx.Err(), err), v.leave())
}
