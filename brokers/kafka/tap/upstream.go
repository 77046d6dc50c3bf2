package tap

import (
	"context"
	"fmt"
	"io"
	"net/url"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/wire/kafka"
	"github.com/mqlab/mqlab/observe/wire"
)

// upstream is a connection to the broker during the login, with a single request at a time.
type upstream struct {
	conn    io.ReadWriter
	address *url.URL
}

func (u upstream) exchange(request []byte) ([]byte, error) {
	if _, err := u.conn.Write(request); err != nil {
		return nil, err
	}
	return frame(u.conn)
}

func (u upstream) ask(r kmsg.Request, a kmsg.Response) error {
	b, err := u.exchange(kmsg.NewRequestFormatter().AppendRequest(nil, r, ours))
	if err == nil {
		_, err = read(a, b)
	}
	return err
}

func (u upstream) handshake(mechanism string) error {
	var a kmsg.SASLHandshakeResponse
	if err := u.ask(&kmsg.SASLHandshakeRequest{Version: 1, Mechanism: mechanism}, &a); err != nil || a.ErrorCode == 0 {
		return err
	}
	return &wire.Error{Why: fmt.Sprintf("the broker offers %q, not %s; with --login USER:PASSWORD, mqlab checks the program's login itself", a.SupportedMechanisms, mechanism)}
}

func (u upstream) authenticate(token []byte) ([]byte, error) {
	var a kmsg.SASLAuthenticateResponse
	if err := u.ask(&kmsg.SASLAuthenticateRequest{SASLAuthBytes: token}, &a); err != nil || a.ErrorCode == 0 {
		return a.SASLAuthBytes, err
	}
	return nil, &wire.Error{Why: fmt.Sprintf("the broker refuses the login: %v", kerr.ErrorForCode(a.ErrorCode))}
}

// logIn logs in with the user of the broker's address, if the address has a user.
func (u upstream) logIn(ctx context.Context) error {
	login, err := kafka.Login(u.address)
	if len(login) == 0 {
		return err
	}
	if err := u.handshake(login[0].Name()); err != nil {
		return err
	}
	session, token, err := login[0].Authenticate(ctx, u.address.Host)
	for done := false; !done && err == nil; {
		if token, err = u.authenticate(token); err == nil {
			done, token, err = session.Challenge(token)
		}
	}
	return err
}
