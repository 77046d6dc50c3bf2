package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest"
	"github.com/mqlab/mqlab/servicetest/discover"
)

func (f *testFlags) bindRoute(s *pflag.FlagSet) {
	s.StringVar(&f.route.Exchange, "exchange", "", "publish to RabbitMQ's exchange `NAME` (default: that of the queue's only binding, "+
		"otherwise "+message.DefaultExchange+", which leads straight to the queue)")
	s.StringVar(&f.route.RoutingKey, "routing-key", "", "routing `KEY` for the exchange, which may contain {n} (default: that of the binding)")
	s.StringVar(&f.route.Tag, "tag", "", "RocketMQ's `TAG` of each message (default: the only tag that the program reads)")
}

// seeksRoute reports whether the route is still to be chosen.
func (f *testFlags) seeksRoute() bool {
	return f.send+f.sample+f.messagesFrom == "" && f.route == message.Route{}
}

// addressed returns the subscriptions to which the test's route leads, or all if it names none of them.
func (f *testFlags) addressed(found discover.Found) []wire.Subscription {
	subs := narrow(found.Subscriptions, func(s wire.Subscription) bool {
		return slices.ContainsFunc(f.recorded.Messages, func(m message.Sample) bool { return m.To == s.To })
	})
	keepRoutes := func(fits func(message.Route) bool) {
		subs = narrow(subs, func(s wire.Subscription) bool {
			first, _ := message.OfAlias(s.To)
			return fits(first) || slices.ContainsFunc(found.Routes[s], fits)
		})
	}
	given := f.route
	if chosen := f.chosenSamples(); chosen != nil {
		given = given.Or(chosen[0].Route)
	}
	keepRoutes(func(r message.Route) bool { return r.Exchange != "" && r.Exchange == given.Exchange })
	keepRoutes(func(r message.Route) bool { return r.RoutingKey != "" && r.RoutingKey == given.RoutingKey })
	keepRoutes(func(r message.Route) bool { return r.Tag != "" && r.Tag == given.Tag })
	return subs
}

// adviseOnRoutes offers the program's routes if the test has taken none of them.
func (a *Tester) adviseOnRoutes(t *testreport.Test, clues servicetest.Clues) {
	sc, routes := &t.Lab.Scenario, clues.Routes
	if len(routes) == 0 || sc.Send+sc.Request() != "" || t.History.Setup.Replay {
		return
	}
	given, name := sc.WithSample(scenario.Fixture{Route: sc.Test.Route}, 0).Route, sc.Destination.Name()
	unnamed := given == message.Route{}
	switch {
	case clues.Bypassed:
		a.Note("  the program does not bind %s to the samples' exchange %s, so they were sent as it listens", name, given.Exchange)
	case unnamed && len(routes) == 1:
		a.Note("  the messages were sent as the program listens: %s", source.Shell(routes[0].Flags()...))
		a.adviseOnPatterns(routes)
	case t.BaselineFailed() && !slices.Contains(routes, given):
		a.Note("  if the handler depends on the route to %s, choose one:", name)
		for _, r := range routes {
			a.Note("    %s", commandWith(t.Lab, r.Flags()))
		}
		a.adviseOnPatterns(routes)
	case unnamed && routes[0].Tag == "":
		a.Note("  %s has %d bindings; if the handler depends on them, test each, as with %s", name, len(routes), source.Shell(routes[0].Flags()...))
	}
}

func (a *Tester) adviseOnPatterns(routes []message.Route) {
	if slices.ContainsFunc(routes, func(r message.Route) bool { return strings.ContainsAny(r.RoutingKey, "*#") }) {
		a.Note("  if the handler reads the routing key, pass a real one instead of the pattern")
	}
}

// commandWith returns the user's command line with more flags, each with its value. If that line could not be pasted
// without showing a secret, it names only the flags.
func commandWith(l *scenario.Lab, flags []string) string {
	words := withFlags(os.Args, flags)
	at := 1 + subcommandAt(words) // a variable for mqlab's own words would give away a password such as "test"
	rest, ok := filterOf(l).ForShell(words[at:], os.Environ())
	line := source.Shell(words[:at]...) + " " + strings.Join(rest, " ")
	if !ok {
		line = "your command, with " + source.Shell(flags...)
	}
	return source.Printable(lineBreaks.Replace(line), ' ')
}

func subcommandAt(args []string) int {
	return max(0, slices.IndexFunc(args, func(arg string) bool { return arg == "test" || arg == "init" }))
}

// withFlags puts flags after the name of the subcommand. A new route replaces the old one.
func withFlags(args, flags []string) []string {
	at := 1 + subcommandAt(args)
	words := slices.Concat([]string{"mqlab"}, args[1:at], flags)
	isRoute := func(flag string) bool { return flag == "--exchange" || flag == "--routing-key" || flag == "--tag" }
	for reroutes := slices.ContainsFunc(flags, isRoute); reroutes && at < len(args) && args[at] != "--"; at++ {
		if name, _, joined := strings.Cut(args[at], "="); !isRoute(name) {
			words = append(words, args[at])
		} else if !joined {
			at++
		}
	}
	return append(words, args[min(at, len(args)):]...)
}
