package remoting

import (
	"context"
	"net"
	"net/url"

	"github.com/mqlab/mqlab/brokers/standin"
)

// Server is a simulated RocketMQ name server and broker.
type Server struct {
	*standin.Door
	b *broker
	o standin.Options
}

// Open starts the server. o.User and o.Password are the access key and secret key;
// without them, requests need no signature.
func Open(ctx context.Context, o standin.Options) (*Server, error) {
	door, err := standin.Listen(ctx, o, false)
	if err != nil {
		return nil, err
	}
	s := &Server{Door: door, b: newBroker(door.Clients.Addr().(*net.TCPAddr).AddrPort()), o: o}
	door.Open(ctx, func(nc net.Conn) {
		c := &conn{s: s, nc: nc, out: standin.NewOutbox()}
		c.out.Serve(nc, c.read)
	}, nil)
	return s, nil
}

// URL returns the address for clients.
func (s *Server) URL() string {
	u := url.URL{Scheme: "rocketmq", Host: s.Clients.Addr().String()}
	if s.o.User != "" {
		u.User = url.UserPassword(s.o.User, s.o.Password)
	}
	return u.String()
}
