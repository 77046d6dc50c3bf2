package network

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"net"
	"os"

	"golang.org/x/sys/unix"
)

// socketID and the two messages are those of sock_diag(7).
type socketID struct {
	Ports               [4]byte
	Source, Destination [16]byte
	Interface           uint32
	Cookie              uint64
}

type socketQuestion struct {
	Header           unix.NlMsghdr
	Family, Protocol uint8
	_                uint16
	States           uint32
	ID               socketID
}

type socketAnswer struct {
	Header     unix.NlMsghdr
	_          uint32
	ID         socketID
	_          [3]uint32
	UID, Inode uint32
}

// peerUser returns the owner of the other end of a connection on 127.0.0.1. Reading /proc/net/tcp takes a thousand times longer.
func peerUser(conn net.Conn) (int, error) {
	peer, own := conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr)
	if a, found, err := lookUp(peer, own); err != nil || found && a.Inode != 0 {
		return int(a.UID), err
	}
	// A kernel without this interface finds no socket at all, not even the listener.
	if _, found, err := lookUp(own, &net.TCPAddr{}); !found {
		return 0, cmp.Or(err, errors.New("the kernel lacks the module tcp_diag"))
	}
	return departed, nil
}

func lookUp(source, destination *net.TCPAddr) (a socketAnswer, found bool, err error) {
	q := socketQuestion{Family: unix.AF_INET, Protocol: unix.IPPROTO_TCP, States: math.MaxUint32, ID: socketID{Cookie: math.MaxUint64}}
	q.Header = unix.NlMsghdr{Len: uint32(binary.Size(q)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	binary.BigEndian.PutUint32(q.ID.Ports[:], uint32(source.Port)<<16|uint32(destination.Port))
	copy(q.ID.Source[:], source.IP.To4())
	copy(q.ID.Destination[:], destination.IP.To4())
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return a, false, err
	}
	kernel := os.NewFile(uintptr(fd), "sock_diag")
	defer kernel.Close() //nolint:errcheck // the question has had its answer
	if err = binary.Write(kernel, binary.NativeEndian, q); err == nil {
		err = binary.Read(kernel, binary.NativeEndian, &a) // an error is at least as long, because it quotes the question
	}
	return a, err == nil && a.Header.Type == unix.SOCK_DIAG_BY_FAMILY, err
}
