//go:build linux && (amd64 || arm64)

package tracer

import (
	"context"
	"net"
	"net/netip"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// Resolvers send several questions at once, and wait for all of the answers.
func TestAnAnswerIsOwedUntilTheLastOfSeveral(t *testing.T) {
	held, proceed := context.WithCancel(t.Context())
	n := newNames(func(name string) bool {
		if name == "slow" {
			<-held.Done()
		}
		return true
	})
	defer n.close()
	defer proceed()
	n.conf = func() []byte { return nil }
	server, err := n.server("udp", netip.AddrPort{})
	check(t, err)
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(server))
	check(t, err)
	defer conn.Close()
	n.expect(time.Now().Add(time.Hour))
	for _, name := range []string{"slow.", "fast."} {
		_, err = conn.Write(questionFor(t, name))
		check(t, err)
	}
	_, err = conn.Read(make([]byte, 512))
	check(t, err)
	if !n.owes() {
		t.Error("nothing is owed after the first of two answers")
	}
	proceed()
	n.close()
	if n.owes() {
		t.Error("an answer is still owed after the second")
	}
}

func questionFor(t *testing.T, name string) []byte {
	t.Helper()
	question, err := (&dnsmessage.Message{Questions: []dnsmessage.Question{
		{Name: dnsmessage.MustNewName(name), Type: dnsmessage.TypeA, Class: dnsmessage.ClassINET},
	}}).Pack()
	check(t, err)
	return question
}
