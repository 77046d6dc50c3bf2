package testcmd

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// hazardFlags describe the deployment of the tested program.
type hazardFlags struct {
	strict, assume, skip, ignored []string
	partitions                    int
	ordered                       bool
	signal                        string
	grace                         time.Duration
}

const (
	allHazards        = "all"
	defaultPartitions = 3
	orderedKey        = "ordered" // of all messages, unless the user names a key
)

func hazardNames() (names []string) {
	for _, h := range fault.Hazards() {
		names = append(names, string(h))
	}
	return names
}

func (h *hazardFlags) bindHazards(s *pflag.FlagSet, c *history.Choice) {
	s.StringSliceVar(&h.strict, "strict", nil,
		"make the conditions of all `HAZARDS` count as failures, or of some, as in --strict=resend,malformed")
	s.Lookup("strict").NoOptDefVal = allHazards
	s.StringSliceVar(&h.assume, "assume", nil,
		"your deployment rules out the failures under these `NAMES`, so they are only conditions; a finding prints the name that applies: "+
			strings.Join(assumptionNames(), ", "))
	s.StringSliceVar(&h.skip, "skip", nil, "leave `HAZARDS` out: "+strings.Join(hazardNames(), ", "))
	s.IntVar(&c.Instances, "instances", 0,
		"how many instances run in production; with `N` = 1, a failure that needs two instances is a condition")
	s.IntVar(&h.partitions, "partitions", 0, "give a new topic of Kafka or RocketMQ `N` partitions or queues (default 3)")
	s.BoolVar(&h.ordered, "ordered", false,
		"the messages share a key and must keep their order; the probe must list its rows in the order of handling")
	s.StringArrayVar(&h.ignored, "ignore-events", nil,
		"data for an exchange, queue, topic, file or server that matches `PATTERN` may go missing; * matches any text")
	s.StringVar(&h.signal, "stop-signal", "",
		"the `SIGNAL` that stops the program in production (default: SIGTERM, or the container's signal)")
	s.DurationVar(&h.grace, "stop-grace", 0,
		"the time between the stop signal and SIGKILL (default: 10s, or the service's stop_grace_period)")
}

func assumptionNames() (names []string) {
	for _, a := range history.Assumptions() {
		names = append(names, string(a))
	}
	return names
}

// namesIn takes a list apart, whether commas or spaces separate its names.
func namesIn(words []string) []string {
	return strings.Fields(strings.ReplaceAll(strings.ToLower(strings.Join(words, " ")), ",", " "))
}

// readAssumptions reads the value of --assume.
func readAssumptions(words []string) (all []history.Assumption, err error) {
	for _, word := range namesIn(words) {
		switch {
		case slices.Contains(assumptionNames(), word):
			all = append(all, history.Assumption(word))
		case word == string(fault.Errors):
			return nil, exit.Usagef("--assume: every deployment meets errors; you can assume only %s or %s", history.DeadLetter, history.ShortOutage)
		case slices.Contains(hazardNames(), word):
			return nil, exit.Usagef("--assume: every deployment meets the hazard %s; --accept tolerates a known failure", word)
		default:
			return nil, exit.Usagef("--assume: there is no assumption %q%s", word, source.Nearest(word, assumptionNames()))
		}
	}
	return all, nil
}

// readHazards reads the value of a flag. mqlab.yaml may say true or false instead of a list.
func readHazards(flag string, words []string) (hazards []fault.Hazard, err error) {
	for _, word := range namesIn(words) {
		switch {
		case flag == "strict" && (word == allHazards || word == "true"):
			hazards = fault.Hazards()
		case flag == "strict" && word == "false":
		case slices.Contains(hazardNames(), word):
			hazards = append(hazards, fault.Hazard(word))
		default:
			return nil, exit.Usagef("--%s: there is no hazard %q%s", flag, word, source.Nearest(word, hazardNames()))
		}
	}
	return hazards, nil
}

// readDeployment checks the flags of the deployment, and reads their lists of hazards.
func (f *testFlags) readDeployment() (err error) {
	if f.Strict, err = readHazards("strict", f.strict); err != nil {
		return err
	}
	if f.Assume, err = readAssumptions(f.assume); err != nil {
		return err
	}
	if f.Skip, err = readHazards("skip", f.skip); err != nil {
		return err
	}
	_, wrongSignal := scenario.ParseSignal(f.signal)
	switch {
	case wrongSignal != nil:
		return exit.Usagef("--stop-signal: %w", wrongSignal)
	case f.strict != nil && strings.TrimSpace(strings.Join(f.strict, "")) == "": // perhaps an unset variable
		return exit.Usagef("--strict is empty; name some hazards, or leave out the equals sign")
	case f.Instances < 0:
		return exit.Usagef("--instances must be at least 1")
	case f.partitions < 0 || f.partitions > scenario.MaxPartitions:
		return exit.Usagef("--partitions must be between 1 and %d", scenario.MaxPartitions)
	}
	return nil
}

// completeHazards checks the deployment against the broker and the message, and fills in its defaults.
func (f *testFlags) completeHazards() error {
	partitioned := isPartitioned(f.driver)
	switch {
	case f.partitions > 1 && !partitioned:
		return singlePartition(f.driver.Name())
	case f.ordered && scenario.HasPlaceholder(f.key):
		return exit.Usagef("--ordered compares the messages of one key, so --key must not contain %s", scenario.Placeholder)
	}
	f.defaults(partitioned)
	return nil
}

func isPartitioned(d brokers.Driver) bool { return products.ProtocolOf(d.Name()).Offsets != nil }

func (f *testFlags) defaults(partitioned bool) {
	if partitioned {
		f.partitions = cmp.Or(f.partitions, defaultPartitions)
	}
	if f.ordered && f.send+f.request == "" {
		f.key = cmp.Or(f.key, orderedKey)
	}
}

func singlePartition(product string) error {
	if product == brokers.NoProduct {
		return exit.Usagef("--partitions requires a broker")
	}
	return exit.Usagef("--partitions: mqlab tests %s with a single partition", product)
}

// misplacedHazard explains a list that stands after --strict without an equals sign. That list
// ends the flags, and begins the command.
func (f *testFlags) misplacedHazard() error {
	if f.strict == nil || len(f.command) == 0 {
		return nil
	}
	if first, _, _ := strings.Cut(f.command[0], ","); slices.Contains(hazardNames(), first) {
		return exit.Usagef("write --strict=%s, with an equals sign", f.command[0])
	}
	return nil
}
