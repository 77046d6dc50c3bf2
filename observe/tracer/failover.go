//go:build linux && (amd64 || arm64)

package tracer

import (
	"net/netip"
	"os"
	"regexp"

	"golang.org/x/net/dns/dnsmessage"
)

func resolvConf() []byte {
	conf, _ := os.ReadFile("/etc/resolv.conf") // without the file there are no servers and no search domains
	return conf
}

var serverLine = regexp.MustCompile(`(?m)^nameserver[ \t]+(\S+)`)

// ask forwards a question, and returns the answer with its server. If the program's server is silent or
// fails, ask turns to the other servers of the machine, as the program's resolver would. The answer is
// nil if no server has answered.
func (n *names) ask(u upstream, question []byte, id uint16) (answer []byte, by upstream) {
	type reply struct {
		answer []byte
		by     upstream
	}
	if answer, _ = n.forward(u, question, id); final(answer) { // a silent server leaves no answer
		return answer, u
	}
	servers := serverLine.FindAllSubmatch(n.conf(), -1)
	replies := make(chan reply, len(servers))
	for _, line := range servers {
		n.tasks.Go(func() { // all at once, because the program waits
			addr, err := netip.ParseAddr(string(line[1]))
			r := reply{by: upstream{u.protocol, netip.AddrPortFrom(addr, u.addr.Port())}}
			if err == nil && r.by != u {
				r.answer, _ = n.forward(r.by, question, id) // as above
			}
			replies <- r
		})
	}
	for range servers {
		if r := <-replies; final(r.answer) {
			return r.answer, r.by
		}
	}
	return answer, u
}

// final reports whether an answer has the name's records, or says that the name does not exist.
func final(answer []byte) bool {
	header, err := new(dnsmessage.Parser).Start(answer)
	return known(answer) || err == nil && header.RCode == dnsmessage.RCodeNameError
}
