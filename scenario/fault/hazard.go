package fault

// Hazard is the event of production for which a kind stands.
type Hazard string

// The hazards.
const (
	Crash      Hazard = "crash"
	Shutdown   Hazard = "shutdown"
	Connection Hazard = "connection"
	Errors     Hazard = "errors"
	Instances  Hazard = "instances"
	Slow       Hazard = "slow"    // a handler outlasts its lease
	Workers    Hazard = "workers" // a child process ends before its parent
	Resend     Hazard = "resend"
	Malformed  Hazard = "malformed"
	Order      Hazard = "order"   // the messages of a life cycle overtake each other
	Poison     Hazard = "poison"  // a readable message always fails
	Hang       Hazard = "hang"    // a call is never answered
	Effects    Hazard = "effects" // work that no probe reads; the faults of other hazards expose it
	Broker     Hazard = "broker"
)

// Hazards lists the hazards in the order of the reports.
func Hazards() []Hazard {
	return []Hazard{Crash, Shutdown, Connection, Errors, Instances, Slow, Workers, Resend, Order, Malformed, Poison, Hang, Effects, Broker}
}

// Condition completes the sentence "safe only if". The result is empty if nearly every deployment
// meets the hazard.
func (h Hazard) Condition() string {
	return map[Hazard]string{
		Instances: "a single instance runs at a time",
		Slow:      "no handler outlasts its lease",
		Workers:   "no child process ends before its parent",
		Resend:    "no message is sent twice",
		Malformed: "every message is well-formed",
		Order:     "the messages of a life cycle arrive in order",
		Poison:    "no message fails for ever",
		Hang:      "every call is answered",
		Effects:   "the work outside the probes may be lost or repeated",
		Broker:    "the broker never restarts",
	}[h]
}
