//go:build linux && (amd64 || arm64)

package launch

import (
	"bufio"
	"context"
	"crypto/sha256"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

// counter is a tap for a protocol in which each line is a number. Even numbers take longer.
type counter chan int

func (c counter) FromProgram(_ context.Context, from io.Reader, to io.Writer) error {
	for lines := bufio.NewScanner(from); lines.Scan(); {
		n, err := strconv.Atoi(lines.Text())
		if err != nil {
			must(to.Write([]byte("x")))
			continue
		}
		sha256.Sum256(make([]byte, (1-n%2)<<20))
		c <- n
	}
	return nil
}

func (counter) FromBroker(_ context.Context, from io.Reader, to io.Writer) error {
	_, err := io.Copy(to, from)
	return err
}

func TestCommandsKeepTheirOrderAcrossConnections(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const program = `import socket
two = [socket.create_connection(("127.0.0.1", 5672)) for _ in range(2)]
for s in two: s.send(b"hello, broker\n"); s.recv(1)
for n in range(50): two[n % 2].send(b"%d\n" % n)`
	broker, told := must(net.Listen("tcp", "127.0.0.1:0")), make(counter, 50)
	defer broker.Close() //nolint:errcheck // the test is over
	for range 2 {
		go func() { // ends with its connection
			if c, err := broker.Accept(); err == nil {
				_, _ = io.Copy(c, c)
				_ = c.Close()
			}
		}()
	}
	p := wire.Protocol{Port: 5672, Schemes: []string{"amqp"}, Names: []string{"AMQP"},
		Greets: func([]byte) bool { return true },
		Tap:    func(wire.Watcher, *url.URL, wire.Through) wire.Tap { return told }}
	l := must(Open(t.Context(), p, &url.URL{Host: broker.Addr().String()}, wire.Unwatched{}, nil))
	defer l.Close()
	must(l.Start(t.Context(), Options{Command: []string{"python3", "-c", program}, Output: t.Output(),
		Change: func(moment.Moment, []byte) {}}))
	var got []int
	for range cap(told) {
		got = append(got, <-told)
	}
	if !slices.IsSorted(got) {
		t.Errorf("the taps saw %v", got)
	}
}
