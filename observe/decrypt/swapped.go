package decrypt

import (
	"net"

	"github.com/mqlab/mqlab/observe/operation"
)

// swapped is the plain text of a connection, in which a fault may replace a request and its answer.
type swapped struct {
	net.Conn
	swaps  *operation.Swaps
	record [largestRecord]byte
	unread []byte
}

func (s *swapped) Read(b []byte) (int, error) {
	if len(s.unread) == 0 {
		n, err := s.Conn.Read(s.record[:])
		if n == 0 {
			return 0, err
		}
		s.unread = s.swaps.Request(s.record[:n])
	}
	n := copy(b, s.unread)
	s.unread = s.unread[n:]
	return n, nil
}

func (s *swapped) Write(b []byte) (int, error) {
	_, err := s.Conn.Write(s.swaps.Reply(b))
	return len(b), err
}
