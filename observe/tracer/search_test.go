//go:build linux && (amd64 || arm64)

package tracer

import (
	"net"
	"net/netip"
	"testing"
)

func TestOnlySearchDomainsAreStripped(t *testing.T) {
	server, err := net.ListenUDP("udp4", &net.UDPAddr{IP: loopback})
	check(t, err)
	n := newNames(func(name string) bool { return name == "payments" || name == "payments.corp.test" }, "LOCALDOMAIN=corp.test dev.test")
	defer n.close()
	defer server.Close()
	n.conf = func() []byte { return []byte("search shop.svc.test. SVC.test\n") }
	n.tasks.Go(func() { // knows every name
		question := make([]byte, 512)
		for size, from, err := server.ReadFromUDPAddrPort(question); err == nil; size, from, err = server.ReadFromUDPAddrPort(question) {
			q, _ := parseQuery(question[:size])
			_, _ = server.WriteToUDPAddrPort(q.answer(netip.MustParseAddr("192.0.2.7")), from)
		}
	})
	for name, want := range map[string]string{
		"payments.": "payments", "payments.shop.svc.test.": "payments", "payments.svc.test.": "payments",
		"payments.dev.test.": "payments", "payments.corp.test.": "payments.corp.test",
		"payments.db.test.": "", "payments.db.svc.test.": "",
	} {
		answer := n.answer(upstream{"udp", server.LocalAddr().(*net.UDPAddr).AddrPort()}, questionFor(t, name))
		if got, _ := n.name(netip.AddrFrom4([4]byte(answer[len(answer)-4:]))); got != want {
			t.Errorf("%s gets the invented address of %q, want %q", name, got, want)
		}
	}
}
