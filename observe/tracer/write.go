package tracer

// Write is a thread that stands before a write; see Options.Writing.
type Write struct {
	Kind            WriteKind
	Thread, Process int
	Descriptor      int         // has no meaning for a call that takes a path
	Target          string      // of a Lasting write; see Change
	Destination     Destination // of a Routed write
	Data            []byte      // of a Note, or the first bytes of a Routed write if they are known
	// FramePointer and Goroutine are the registers that Go uses for these purposes.
	FramePointer, Goroutine uint64
	// Caller is valid until Options.Writing returns.
	Caller Caller
}

// WriteKind says where a write leads.
type WriteKind int

// The kinds of writes.
const (
	Lasting WriteKind = iota + 1 // Options.Change follows
	Routed                       // to a connection that Options.Route has led elsewhere
	Wakeup                       // to an eventfd
	Note                         // to /dev/null, through which code in the program can talk to the tracer
)

// Caller lets a stopped thread run functions of its own process. The thread then makes its write as if nothing
// had happened. The functions can change the program's behaviour, so no verdict may rest on such a run.
type Caller interface {
	// Text copies a C string to the thread's stack, and returns its address.
	Text(text string) uint64
	// Call returns the result of a C function with up to three arguments, or 0 if the thread has ended.
	Call(function uint64, args ...uint64) uint64
	// Notes returns the data that the functions have written to /dev/null.
	Notes() []byte
}
