//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"net"
	"net/netip"
	"testing"
)

func TestSecondServerAnswersForADeadServer(t *testing.T) {
	live, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback})
	if err != nil {
		t.Fatal(err)
	}
	n, database := newNames(nil), netip.MustParseAddr("192.0.2.7")
	defer n.close()
	defer live.Close()
	n.conf = func() []byte { return []byte("nameserver 127.0.0.2\nnameserver 127.0.0.1\n") }
	n.tasks.Go(func() {
		question := make([]byte, 512)
		if size, from, err := live.ReadFromUDPAddrPort(question); err == nil {
			q, _ := parseQuery(question[:size])
			_, _ = live.WriteToUDPAddrPort(q.answer(database), from)
		}
	})
	dead := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.2"), live.LocalAddr().(*net.UDPAddr).AddrPort().Port())
	if answer := n.answer(upstream{"udp", dead}, questionFor(t, "db.")); !bytes.HasSuffix(answer, database.AsSlice()) {
		t.Errorf("the answer is %v", answer)
	}
}
