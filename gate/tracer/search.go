//go:build linux && (amd64 || arm64)

package tracer

import (
	"context"
	"net"
	"os"
	"regexp"
	"strings"
)

var searchLine = regexp.MustCompile(`(?m)^(?:search|domain)[ \t]+(.*)`)

// searchDomains returns the domains that a resolver appends to a name.
func (n *names) searchDomains() (domains []string) {
	for _, line := range searchLine.FindAllSubmatch(n.conf(), -1) {
		domains = append(domains, strings.Fields(string(line[1]))...)
	}
	if domains != nil {
		return domains
	}
	machine, _ := os.Hostname() // without a name there is no domain
	_, domain, _ := strings.Cut(machine, ".")
	return strings.Fields(domain)
}

// meant returns the names that the program may have passed to its resolver: the name of a question
// without each search domain, and then the whole name.
func (n *names) meant(name string) (all []string) {
	for _, domain := range n.searchDomains() {
		if short, ok := strings.CutSuffix(name, "."+strings.ToLower(strings.TrimSuffix(domain, "."))); ok {
			all = append(all, short)
		}
	}
	return append(all, name)
}

// searchFinds reports whether the program will find a name under another search domain. A
// resolver goes on to the next domain only if it is told that the name does not exist.
func (n *names) searchFinds(u upstream, name string) bool {
	if len(n.searchDomains()) == 0 {
		return false
	}
	ctx, cancel := context.WithTimeout(n.ctx, patience)
	defer cancel()
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, u.addr.String())
	}}
	_, err := resolver.LookupHost(ctx, name)
	return err == nil
}
