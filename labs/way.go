package labs

// Way is how a test keeps its faults apart from the user's data and from each other.
type Way int

// The ways of a test.
const (
	// InPlace runs all faults on stores that mqlab does not protect; see Test.InPlace.
	InPlace Way = iota
	// InExperiments restores a snapshot of the sandbox for each fault, and compares the fault with a reference.
	InExperiments
)

// Way returns the way of the scenario's test. A scenario without a test runs in place.
func (sc *Scenario) Way() Way {
	if sc.Test == nil || sc.Test.InPlace {
		return InPlace
	}
	return InExperiments
}

// NeedsNewNumbers reports whether each run must send other numbers, because a server of --reach keeps those of earlier runs.
func (sc *Scenario) NeedsNewNumbers() bool { return sc.Test.Reaches() && sc.Supply() == 0 }
