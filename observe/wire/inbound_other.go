//go:build !linux

package wire

import "net"

// inbound tracks unread bytes only on Linux, where the tracer needs them.
type inbound struct{ net.Conn }

func follow(c net.Conn) (net.Conn, error) { return c, nil }

func drained([]*inbound) bool { return true }
