package pulsar

import (
	"context"
	"net"
	"net/url"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
)

// keepAlive is how long a client may say nothing before it is asked, and then again
// before it is taken for dead.
const keepAlive = 2 * time.Second

// Server is a running stand-in for Pulsar.
type Server struct {
	*standin.Door
	b     *broker
	token string
}

// Open starts the server. The password is the token that a client has to know.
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

// URL is the address for clients. Its query carries the admin address.
func (s *Server) URL() string {
	u := url.URL{Scheme: "pulsar", Host: s.Clients.Addr().String(),
		RawQuery: url.Values{"admin": {"http://" + s.Admin.Addr().String()}}.Encode()}
	if s.token != "" {
		u.User = url.UserPassword("", s.token)
	}
	return u.String()
}
