// Package freeport opens mqlab's own listeners, and keeps them off the ports of the program under test. Such
// a port is free before the program starts and after each crash, so the kernel may offer it.
package freeport

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// reserved is shared by all tests of this process, as the machine's ports are.
var reserved sync.Map

// customary lists the high ports that programs use without being told: those of Fluentd, RabbitMQ's tools, CockroachDB,
// Redis Sentinel, MongoDB, RethinkDB, Kafka under Compose, MySQL's X protocol, gRPC and Supabase.
var customary = []int{24224, 25672, 26257, 26379, 27017, 27018, 27019, 28015, 29092, 29093, 33060, 50051, 54321, 54322}

// Reserve leaves a port to the program.
func Reserve(port int) { reserved.Store(port, true) }

// ReserveMentioned reserves every number in some texts that could be a port.
func ReserveMentioned(texts ...string) {
	for digits := range strings.FieldsFuncSeq(strings.Join(texts, " "), func(r rune) bool { return r < '0' || r > '9' }) {
		if port, err := strconv.ParseUint(digits, 10, 16); err == nil {
			Reserve(int(port))
		}
	}
}

// Reserved reports whether a port belongs to the program.
func Reserved(port int) bool {
	_, found := reserved.Load(port)
	return found || slices.Contains(customary, port)
}

// Listen listens on a free port of 127.0.0.1 that is not reserved.
func Listen(ctx context.Context) (net.Listener, error) {
	for {
		ln, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil || !Reserved(ln.Addr().(*net.TCPAddr).Port) {
			return ln, err
		}
		defer ln.Close() //nolint:errcheck // stays open until then, so that the kernel offers another port
	}
}
