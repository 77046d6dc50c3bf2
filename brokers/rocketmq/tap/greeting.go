package tap

import (
	"bufio"
	"bytes"
	"fmt"

	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

// grpcPort is the usual port of RocketMQ 5's gRPC service.
const grpcPort = 8081

var (
	errGRPC = &wire.Error{Why: "the program speaks gRPC, as the RocketMQ 5 clients do (rocketmq-client-java); mqlab follows only the remoting protocol (rocketmq-client)"}
	errPop  = &wire.Error{Why: "the program consumes in pop mode, which mqlab cannot follow; let the group pull"}
)

// greets reports whether the bytes begin with a frame's lengths and its header in JSON.
func greets(first []byte) bool {
	const lengths = 8
	return len(first) > lengths && first[0] == 0 && first[lengths] == '{' && bytes.Contains(first, []byte(`"opaque"`))
}

// isGRPC reports whether the bytes open HTTP/2, in plain text or through TLS.
func isGRPC(first []byte) bool {
	overTLS := wire.IsTLS(first) && bytes.Contains(first, []byte("\x02h2"))
	return overTLS || bytes.HasPrefix(first, []byte("PRI * HTTP/2"))
}

// next reads a request, or explains why the program cannot be followed.
func next(from *bufio.Reader) (*remoting.Frame, error) {
	if _, err := from.Peek(1); err != nil {
		return nil, err
	}
	if first, _ := from.Peek(from.Buffered()); isGRPC(first) {
		return nil, errGRPC
	}
	f, err := remoting.Read(from)
	if err != nil && !wire.Ended(err) {
		return nil, &wire.Error{Why: fmt.Sprintf("the program cannot be followed (%v): set rocketmq.serialize.type=JSON", err)}
	}
	return f, err
}
