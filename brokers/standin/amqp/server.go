package amqp

import (
	"cmp"
	"context"
	"crypto/subtle"
	"net"
	"net/http"
	"net/url"

	"github.com/mqlab/mqlab/brokers/standin"
)

// Server is a simulated RabbitMQ broker.
type Server struct {
	*standin.Door
	b              *broker
	user, password string
}

// Open starts the server. The default login is guest:guest.
func Open(ctx context.Context, o standin.Options) (*Server, error) {
	door, err := standin.Listen(ctx, o, true)
	if err != nil {
		return nil, err
	}
	s := &Server{Door: door, b: newBroker(), user: cmp.Or(o.User, "guest"), password: cmp.Or(o.Password, "guest")}
	door.Open(ctx, func(nc net.Conn) { newConn(s, nc).serve() }, http.HandlerFunc(s.manage), s.b.reap)
	return s, nil
}

// URL returns the address for clients. Its query carries the management address.
// The quorum tick is minimal because the totals of a queue are always current.
func (s *Server) URL() string {
	u := url.URL{
		Scheme:   "amqp",
		User:     url.UserPassword(s.user, s.password),
		Host:     s.Clients.Addr().String(),
		Path:     "/",
		RawQuery: url.Values{"management": {"http://" + s.Admin.Addr().String()}, "quorum-tick": {"1ms"}}.Encode(),
	}
	return u.String()
}

// allowed checks a login in constant time.
func (s *Server) allowed(user, password string) bool {
	u := subtle.ConstantTimeCompare([]byte(user), []byte(s.user))
	p := subtle.ConstantTimeCompare([]byte(password), []byte(s.password))
	return u&p == 1
}
