// Package propose finds probes for a program, from the places to which the numbers of its messages went.
// A proposal may be wrong, so only the user may choose a probe.
package propose

import "context"

// Lead is a write, a request or a publish of the program.
type Lead struct {
	Verb   string // as in a moment
	Target string // a file, a server, or the destination of a publish
	Text   string // the readable beginning of Data
	Data   []byte // the beginning of the written bytes
}

// Evidence is what a baseline run has shown.
type Evidence struct {
	Leads   []Lead   // in their order, from the program's start; they include its logins
	Numbers []string // of the messages; each was handled once
	Env     []string // the program's variables, each NAME=VALUE
}

// Proposal is a probe that shows the messages.
type Proposal struct {
	Flags []string // such as --probe and its value
	About string   // says where the probe looks, and how often the messages are there
}

// Probes returns the proposals, the likeliest first. Probes only reads.
func Probes(_ context.Context, _ Evidence) []Proposal { return nil }
