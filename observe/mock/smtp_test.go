package mock

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
)

// borrowedCertificate is the certificate of a test server.
type borrowedCertificate struct{ from *httptest.Server }

func (b borrowedCertificate) Certificate(string) (*tls.Certificate, error) {
	return &b.from.TLS.Certificates[0], nil
}
func (borrowedCertificate) Trusted() {}

func TestMailsAndTheirFaults(t *testing.T) {
	const mail = "Content-Transfer-Encoding: quoted-printable\r\n\r\n.\r\norder-47=\r\n11\r\n"
	web := httptest.NewTLSServer(nil)
	defer web.Close()
	trust := &tls.Config{RootCAs: web.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs, ServerName: "example.com"}
	for port, dial := range map[uint16]func(string, *tls.Config) (*smtp.Client, error){
		25:  func(address string, _ *tls.Config) (*smtp.Client, error) { return smtp.Dial(address) },
		465: smtp.DialTLS, 587: smtp.DialStartTLS,
	} {
		for fault, want := range map[Fault]int{None: 1, LoseAnswer: 1, Reset: 0, Unavailable: 0} {
			s := &Server{Service: Service{Host: "example.com"}, Book: &Book{}, Certifier: borrowedCertificate{web}}
			s.Before = func(m moment.Moment, data []byte) Fault {
				ops := new(operation.Connection).Write(data)
				if len(ops) != 1 || ops[0].Name != m.Text || !strings.Contains(ops[0].Args[1], "order-4711") {
					t.Errorf("the operations are %+v", ops)
				}
				return fault
			}
			var answers atomic.Int32
			s.After = func(moment.Moment) { answers.Add(1) }
			if err := s.Listen(t.Context()); err != nil {
				t.Fatal(err)
			}
			c, err := dial(s.AddressFor(port).String(), trust)
			if err == nil {
				err = c.Auth(sasl.NewLoginClient("shop", "anything"))
			}
			if err != nil {
				t.Fatal(err)
			}
			err = c.SendMail("shop@example.com", []string{"a@example.com", "b@example.com"}, strings.NewReader(mail))
			s.Close()
			_ = c.Close()
			if answers.Load() != 1 {
				t.Errorf("port %d, fault %d: %d answers were reported, want 1", port, fault, answers.Load())
			}
			if rows := s.Book.Rows("mail"); (err == nil) != (fault == None) || strings.Count(strings.Join(rows, ""), "order-4711") != want {
				t.Errorf("port %d, fault %d: %v, and the rows are %q", port, fault, err, rows)
			}
		}
	}
}

func TestTheSchemeOrThePortChoosesTheProtocol(t *testing.T) {
	for text, want := range map[string]string{
		"a.test:587": "smtp", "a.test:465": "smtps", "a.test:8025": "http", "http://a.test:2525": "http",
		"smtp://a.test:8025": "smtp", "smtp://a.test:465": "smtps", "smtps://a.test:2465": "smtps",
	} {
		if s, err := Parse(text); err != nil || s.schemeAt(s.Port) != want {
			t.Errorf("%s: %+v, %v", text, s, err)
		}
	}
	for _, text := range []string{"ftp://a.test", "smtp://a.test=answer.json"} {
		if _, err := Parse(text); err == nil {
			t.Errorf("%s is accepted", text)
		}
	}
}
