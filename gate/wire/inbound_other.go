//go:build !linux

package wire

import "net"

// inbound needs Linux: elsewhere no tracer asks what a program has sent.
type inbound struct{ net.Conn }

func follow(c net.Conn) (net.Conn, error) { return c, nil }

func (c *inbound) drained() bool { return true }
