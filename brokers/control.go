package brokers

import (
	"bytes"
	"context"
	"errors"
	"strings"
)

// Act is an operation on a broker process.
type Act string

// Operations on a broker. Kill sends SIGKILL and Stop sends SIGTERM; Start brings the
// broker back on the same data. Pause sends SIGSTOP and is undone by Resume. Disconnect
// takes the broker off the network without closing the broker's side of any connection,
// and is undone by Connect.
const (
	Kill    Act = "kill"
	Stop    Act = "stop"
	Start   Act = "start"
	Restart Act = "restart"
	Pause   Act = "pause"
	Resume  Act = "resume"

	Disconnect Act = "disconnect"
	Connect    Act = "connect"
)

// Acts lists every Act, for validating a scenario.
func Acts() []Act { return []Act{Kill, Stop, Start, Restart, Pause, Resume, Disconnect, Connect} }

// ErrNotOurs means that this run did not start the broker and must not touch its process.
var ErrNotOurs = errors.New("the broker was not started by this run")

// Origin describes where a broker came from. Every report includes the origin.
type Origin struct {
	Product  string       `json:"product"`
	Provider string       `json:"provider"` // container, native, embedded or url
	Version  string       `json:"version"`  // as reported by the broker
	Image    string       `json:"image,omitempty"`
	Address  Address      `json:"address"`
	Adopted  bool         `json:"adopted,omitempty"`  // the broker was already running and outlives this run
	Borrowed string       `json:"borrowed,omitempty"` // describes the part of the user's broker that a test has to itself
	Lacks    []Capability `json:"lacks,omitempty"`    // product features that this provider lacks
}

// Simulated reports whether the broker is mqlab's simulated broker.
func (o Origin) Simulated() bool { return o.Provider == "embedded" }

// String formats the origin for people: "native 3.10.8" or "simulated".
func (o Origin) String() string {
	s := o.Provider
	if o.Simulated() {
		return "simulated"
	}
	if o.Version != "" {
		s += " " + o.Version
	}
	if o.Image != "" {
		s += " " + o.Image
	}
	if o.Adopted && o.Provider != "url" {
		s += " (kept running)"
	}
	return s
}

// Control is a provider's handle on a running broker.
type Control interface {
	Origin() Origin
	// Died returns a channel that is closed when a broker process started by the provider
	// exits, or nil if the provider cannot detect the exit.
	Died() <-chan struct{}
	// Log returns up to the last megabyte of the broker's output, which may be empty.
	Log() []byte
	// Act applies a to the broker process and waits for completion. Start and Restart are
	// complete when the broker accepts a message again. An adopted broker yields ErrNotOurs.
	Act(ctx context.Context, a Act) error
	// Release stops a broker started for this run and leaves an adopted broker running.
	// Release is idempotent.
	Release() error
}

// Limits on the output and input of LastWords.
const lastLines, lastBytes, scannedBytes = 12, 4096, 16 << 10

// LastWords returns the tail of a broker log as a single line, without Java stack frames.
func LastWords(log []byte) string {
	var lines []string
	for _, l := range strings.Split(string(bytes.TrimSpace(log[max(0, len(log)-scannedBytes):])), "\n") {
		if !strings.HasPrefix(l, "\tat ") && !strings.HasPrefix(l, "\t... ") {
			lines = append(lines, l)
		}
	}
	words := strings.Join(lines[max(0, len(lines)-lastLines):], " | ")
	return words[max(0, len(words)-lastBytes):]
}
