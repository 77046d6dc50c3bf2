//go:build !linux

package network

import (
	"errors"
	"net"
)

func peerUser(net.Conn) (int, error) { return departed, errors.ErrUnsupported }
