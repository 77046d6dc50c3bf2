package fault

// Trouble is what a server or the broker does to the program, from the strike on.
type Trouble int

// The troubles. All but the last concern the server of the moment.
const (
	Absence   Trouble = iota + 1 // it breaks all connections, and refuses new ones
	Silence                      // it never answers the request
	Conflict                     // it aborts the request's transaction
	Rejection                    // each server refuses the writes for one message
	Dismissal                    // the broker ends the subscription, and keeps the connection
)

// Lingers reports whether the program may need minutes to get over the kind's trouble.
func (k *Kind) Lingers() bool { return k.Lasts > 0 || k.Trouble == Dismissal }

// Spoils reports whether the middle message of the fault can never be done.
func (k *Kind) Spoils() bool { return k.Truncates || k.Trouble == Rejection }

// Interrupts reports whether the strike disturbs the handling of a message.
func (k *Kind) Interrupts() bool {
	return k.Strike != nil || k.Refusal != nil || k.Trouble != 0 && !k.WhenIdle
}
