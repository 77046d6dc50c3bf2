package compose

import (
	"cmp"
	"fmt"
)

// Usage is a kept broker's resource usage.
type Usage struct {
	PID    int    // the broker's pid on this machine; 0 if unknown
	Memory uint64 // resident bytes of all the broker's processes
	Ports  []Port // listening ports, named ports first
}

// Port is a listening socket.
type Port struct {
	Number uint32 `json:"number"`
	For    string `json:"for,omitempty"`  // "clients" or a URL parameter such as "management"; empty for internal ports
	Wide   bool   `json:"wide,omitempty"` // reachable beyond the loopback interface
}

// String formats the port and marks a port that other machines can reach.
func (p Port) String() string {
	s := fmt.Sprintf("%s %d", cmp.Or(p.For, "internal"), p.Number)
	if p.Wide {
		s += " (all interfaces)"
	}
	return s
}
