package sandbox

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// neighbours knows the addresses on the internal networks of a container. The engine closes those networks, so this
// only decides which connections are reported.
type neighbours struct {
	known sync.Map // whether each host is a neighbour
}

func (n *neighbours) has(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if isSocket := err != nil; isSocket {
		return true
	}
	if near, known := n.known.Load(host); known {
		return near.(bool)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	found, _ := net.DefaultResolver.LookupIP(ctx, "ip", host) // an unknown host has no addresses
	own, _ := net.InterfaceAddrs()
	near := slices.ContainsFunc(own, func(a net.Addr) bool {
		subnet, ok := a.(*net.IPNet)
		return ok && slices.ContainsFunc(found, subnet.Contains)
	})
	if mayStartLater := !strings.Contains(host, "."); near || !mayStartLater {
		n.known.Store(host, near)
	}
	return near
}
