package mock

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/textproto"
	"strings"
	"sync/atomic"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
)

// serveMail takes mails until the listener closes, and then waits for the connections to end.
func (s *Server) serveMail(ctx context.Context, ln net.Listener, implicitTLS bool) {
	server := smtp.NewServer(smtp.BackendFunc(func(c *smtp.Conn) (smtp.Session, error) {
		if _, encrypted := c.TLSConnectionState(); encrypted {
			s.Certifier.Trusted()
		}
		return &mailSession{server: s, conn: c.Conn()}, nil
	}))
	server.Domain, server.ErrorLog = s.Host, log.New(io.Discard, "", 0)
	server.MaxMessageBytes, server.MaxLineLength = mostBody, mostBody
	server.AllowInsecureAuth, server.EnableSMTPUTF8, server.EnableDSN = true, true, true
	if ln = (closingListener{ln, ctx}); s.Certifier != nil {
		server.TLSConfig = &tls.Config{
			SessionTicketsDisabled: true,
			GetCertificate:         func(h *tls.ClientHelloInfo) (*tls.Certificate, error) { return s.Certifier.Certificate(h.ServerName) },
		}
		if implicitTLS {
			ln = tls.NewListener(ln, server.TLSConfig)
		}
	}
	_, _ = server.Serve(ln), server.Shutdown(context.WithoutCancel(ctx)) // both report the closed listener
}

// closingListener closes its connections when a context ends.
type closingListener struct {
	net.Listener
	ctx context.Context
}

func (l closingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		context.AfterFunc(l.ctx, func() { _ = conn.Close() })
	}
	return conn, err
}

// mailSession accepts every login, sender and recipient.
type mailSession struct {
	server *Server
	conn   net.Conn
	from   string
	to     []string
	open   atomic.Pointer[moment.Moment] // a mail whose answer the server has yet to write
}

// Reset follows the answer to each mail.
func (m *mailSession) Reset() {
	if mail := m.open.Swap(nil); mail != nil {
		m.server.answered(*mail)
	}
}

func (*mailSession) Logout() error { return nil }

func (m *mailSession) Mail(from string, _ *smtp.MailOptions) error {
	m.from, m.to = from, nil
	return nil
}

func (m *mailSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	m.to = append(m.to, to)
	return nil
}

func (m *mailSession) Data(r io.Reader) error {
	raw, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	s := m.server
	// The connection's name keeps the mails apart from HTTP requests to the same host, which need another decoder.
	at := moment.Moment{Verb: moment.Send, Target: Prefix + s.String(), Text: operation.Mail, Connection: schemeSMTP}
	fault := s.Before(at, m.dialogue(raw))
	if fault != Ignored {
		m.open.Store(&at)
	}
	if fault == Unavailable {
		return &smtp.SMTPError{Code: 451, Message: "try again later"}
	}
	if fault == Ignored {
		s.ignore(m.conn)
	} else if fault != Reset {
		text := fmt.Sprintf("from %s to %s %s", m.from, strings.Join(m.to, ", "), operation.MailText(raw))
		s.Book.add(entry{host: s.String(), line: operation.Mail, body: strings.Join(strings.Fields(text), " ")})
	}
	if fault != None {
		return m.conn.Close()
	}
	return nil
}

// dialogue returns a client's side of a plain connection that sends the mail, without a login.
func (m *mailSession) dialogue(raw []byte) []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "EHLO program\r\nMAIL FROM:<%s>\r\nRCPT TO:<%s>\r\nDATA\r\n", m.from, strings.Join(m.to, ">\r\nRCPT TO:<"))
	w := textproto.NewWriter(bufio.NewWriter(&b)).DotWriter()
	_, _ = w.Write(raw) // a buffer takes everything
	_ = w.Close()
	return b.Bytes()
}

func (*mailSession) AuthMechanisms() []string {
	return []string{"PLAIN", "LOGIN", "CRAM-MD5", "XOAUTH2", "OAUTHBEARER"}
}

func (*mailSession) Auth(mechanism string) (sasl.Server, error) {
	switch mechanism {
	case "LOGIN":
		return &challenges{"Username:", "Password:"}, nil
	case "CRAM-MD5":
		return &challenges{"<1@mock>"}, nil
	}
	return &challenges{""}, nil
}

// challenges holds the open questions of a login. Any response will do.
type challenges []string

func (c *challenges) Next(response []byte) (challenge []byte, done bool, err error) {
	if response != nil {
		*c = (*c)[1:]
	}
	if len(*c) == 0 {
		return nil, true, nil
	}
	return []byte((*c)[0]), false, nil
}
