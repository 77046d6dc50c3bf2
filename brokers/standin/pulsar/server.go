package pulsar

import (
	"context"
	"net"
	"net/url"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
)

// keepAlive is how long a client may be silent before a ping, and again before a disconnect.
const keepAlive = 2 * time.Second

// pingInterval is the time between the pings that every client gets: Pulsar's default keep-alive interval.
const pingInterval = 30 * time.Second

// Server is a simulated Pulsar broker.
type Server struct {
	*standin.Door
	b     *broker
	token string
}

// Open starts the server. o.Password is the token that clients must present.
func Open(ctx context.Context, o standin.Options) (*Server, error) {
	door, err := standin.Listen(ctx, o, true)
	if err != nil {
		return nil, err
	}
	s := &Server{Door: door, b: newBroker(door.Clients.Addr().String()), token: o.Password}
	door.Open(ctx, func(nc net.Conn) {
		c := newConn(s.b, nc, s.token)
		c.out.Serve(nc, c.read)
	}, s.handler())
	return s, nil
}

// URL returns the address for clients. Its query carries the admin address.
func (s *Server) URL() string {
	u := url.URL{Scheme: "pulsar", Host: s.Clients.Addr().String(),
		RawQuery: url.Values{"admin": {"http://" + s.Admin.Addr().String()}}.Encode()}
	if s.token != "" {
		u.User = url.UserPassword("", s.token)
	}
	return u.String()
}
