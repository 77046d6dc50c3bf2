package tunnel

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// linked returns both sides of a link. Both sides share this machine's ports, so the guest takes the
// offered port on 127.0.0.1, and the host's server listens on 127.0.0.2.
func linked(t *testing.T, servers ...string) (host, guest *Link) {
	t.Helper()
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	check(t, errors.Join(err, syscall.SetNonblock(ends[0], true), syscall.SetNonblock(ends[1], true)))
	opened := make(chan error)
	go func() {
		var err error
		guest, err = Guest(t.Context(), os.NewFile(uintptr(ends[0]), "guest"))
		opened <- err
	}()
	host, err = Host(t.Context(), os.NewFile(uintptr(ends[1]), "host"))
	check(t, errors.Join(err, <-opened))
	t.Cleanup(func() { check(t, errors.Join(host.Close(), guest.Close())) })
	check(t, guest.Listen(host.Offer(servers)))
	return host, guest
}

func listen(t *testing.T, host string) (ln net.Listener, port int) {
	t.Helper()
	ln, err := net.Listen("tcp", host+":0")
	check(t, err)
	t.Cleanup(func() { _ = ln.Close() })
	return ln, ln.Addr().(*net.TCPAddr).Port
}

// echo sends more than a channel's window, half-closes, and expects the server's late answer.
func echo(t *testing.T, client net.Conn, server net.Listener) {
	t.Helper()
	defer client.Close() //nolint:errcheck // test clean-up
	request, sent := bytes.Repeat([]byte("ack"), 3<<20), make(chan error, 2)
	go func() {
		_, err := client.Write(request)
		sent <- errors.Join(err, closeWrite(client))
	}()
	accepted, err := server.Accept()
	check(t, err)
	got, err := io.ReadAll(accepted)
	check(t, errors.Join(err, <-sent))
	go func() {
		_, err := accepted.Write(got)
		sent <- errors.Join(err, accepted.Close())
	}()
	if answer, err := io.ReadAll(client); errors.Join(err, <-sent) != nil || !bytes.Equal(answer, request) {
		t.Errorf("the answer has %d of %d bytes, %v", len(answer), len(request), err)
	}
}

func TestGuestReachesOnlyTheOfferedServers(t *testing.T) {
	broker, _ := listen(t, "127.0.0.2")
	_, guest := linked(t, broker.Addr().String(), "elsewhere.invalid:9092")
	client, err := net.Dial("tcp", strings.Replace(broker.Addr().String(), "127.0.0.2", "127.0.0.1", 1))
	check(t, err)
	echo(t, client, broker)
	_, other := listen(t, "127.0.0.1")
	if _, err := guest.open(portChannel, strconv.Itoa(other)); err == nil {
		t.Error("the guest has reached a server that the host does not offer")
	}
}

func TestControlConnectionAndEnd(t *testing.T) {
	host, guest := linked(t)
	_, err := io.WriteString(host, "job")
	check(t, errors.Join(err, host.Close()))
	<-guest.Done()
	if got, err := io.ReadAll(guest); err != nil || string(got) != "job" {
		t.Errorf("the guest has read %q, %v", got, err)
	}
}
