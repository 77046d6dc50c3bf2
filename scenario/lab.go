package scenario

import (
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// Lab is a decoded scenario with its expected file and fixtures.
type Lab struct {
	ID       string // rabbitmq/consumer-crash
	Product  string // rabbitmq
	Name     string // consumer-crash
	File     source.File
	Expected source.File // empty: every message must be handled exactly once
	BuiltIn  Origin
	Scenario Scenario
	Changed  Change
	First    int64              // the number of the first generated message
	Fixtures map[string]Fixture // the fixtures that the scenario names

	// ExpectedLines is set for a saved run of a shared expected file: the line of each assertion.
	ExpectedLines map[string]int

	root source.Node // the scenario's file
}

// Origin says which files of a lab are a part of mqlab.
type Origin struct{ Scenario, Expected bool }

// Files names the files that a run of the lab uses.
func (l *Lab) Files() string {
	name := func(f source.File, builtIn bool) string {
		if builtIn {
			return f.Path + " (built in)"
		}
		return f.Path
	}
	scenario := name(l.File, l.BuiltIn.Scenario)
	if l.Expected.Path == "" {
		return scenario + " and no expected file"
	}
	return scenario + " and " + name(l.Expected, l.BuiltIn.Expected)
}

// Decode parses the lab's file into Scenario.
func (l *Lab) Decode() (err error) {
	l.root, err = source.Decode(l.File, &l.Scenario)
	return err
}

// Needs returns the broker capabilities that the scenario requires, explicitly or through its
// broker actions and settings.
func (l *Lab) Needs(d brokers.Driver) []brokers.Capability {
	needs := slices.Clone(l.Scenario.Requires)
	for act, need := range map[string]brokers.Capability{string(brokers.Disconnect): brokers.Network, Set: brokers.Setup} {
		if slices.ContainsFunc(l.Scenario.Steps, func(s Step) bool { return s.Broker == act }) {
			needs = append(needs, need)
		}
	}
	for _, k := range d.Keys() {
		if need := k.Needs[l.root.Find("$."+k.Name).Text]; need != "" {
			needs = append(needs, need)
		}
	}
	return needs
}

// errorAt returns an error located at a path like $.messages[2].
func (l *Lab) errorAt(path, message string) error {
	return l.File.ErrorAt(l.root.Find(path).Place, message)
}
