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

// searchDomains returns the domains that a resolver may append to a name. Resolvers differ in the
// sources that they read, so all sources count.
func (n *names) searchDomains() (domains []string) {
	for _, line := range searchLine.FindAllSubmatch(n.conf(), -1) {
		domains = append(domains, strings.Fields(string(line[1]))...)
	}
	for _, variable := range n.env {
		if list, ok := strings.CutPrefix(variable, "LOCALDOMAIN="); ok {
			domains = append(domains, strings.Fields(list)...)
		}
	}
	machine, _ := os.Hostname() // without a name there is no domain
	_, domain, _ := strings.Cut(machine, ".")
	return append(domains, strings.Fields(domain)...)
}

// candidates returns the names that the program may have passed to its resolver: the queried name, and then
// that name without each matching search domain.
func (n *names) candidates(name string) []string {
	all := []string{name}
	for _, domain := range n.searchDomains() {
		if short, ok := strings.CutSuffix(name, "."+strings.ToLower(strings.TrimSuffix(domain, "."))); ok {
			all = append(all, short)
		}
	}
	return all
}

// searchFinds reports whether the program will find a name under another search domain. A
// resolver goes on to the next domain only if it is told that the name does not exist.
func (n *names) searchFinds(u upstream, name string) bool {
	if len(n.searchDomains()) == 0 {
		return false
	}
	if all := n.candidates(name); len(all) > 1 {
		name = all[1]
	}
	ctx, cancel := context.WithTimeout(n.ctx, patience)
	defer cancel()
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, u.addr.String())
	}}
	_, err := resolver.LookupHost(ctx, name)
	return err == nil
}
