package labs

// Way is how a test keeps its faults apart from the user's data and from each other.
type Way int

// The ways of a test.
const (
	// InPlace runs all faults on the user's own stores.
	InPlace Way = iota
	// InContainers runs all faults in one sandbox that consists of the project's containers, which have no snapshots.
	InContainers
	// InOneWorld runs all faults in one sandbox on this machine, and judges them as a test in place does.
	InOneWorld
	// InExperiments restores a snapshot of the sandbox for each fault, and compares the fault with a reference.
	InExperiments
)

// Way returns the way of the scenario's test. A scenario without a test runs in place. An engine that cannot
// get a new broker for each fault must take InOneWorld instead of InExperiments.
func (sc *Scenario) Way() Way {
	switch {
	case sc.Test == nil, !sc.Test.Sandbox:
		return InPlace
	case sc.Test.InContainer():
		return InContainers
	case sc.countsOutside():
		return InOneWorld
	}
	return InExperiments
}

// StartsStores reports whether mqlab itself provides the program's files and databases.
func (w Way) StartsStores() bool { return w == InOneWorld || w == InExperiments }

// countsOutside reports whether a server of --reach may keep a message's number, which a probe or a worker would
// then find again in the next experiment.
func (sc *Scenario) countsOutside() bool {
	t := sc.Test
	probed := t.Probe != string(ProbeState) || len(t.Probes()) > 1
	numbered := sc.Supply() == 0
	return len(t.Reach) > 0 && numbered && (probed || sc.Jobs())
}
