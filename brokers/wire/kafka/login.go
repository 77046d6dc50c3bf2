// Package kafka reads the login of a Kafka address for the driver and the proxy.
package kafka

import (
	"errors"
	"net/url"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// Login returns the SASL mechanism of kafka://[USER:PASSWORD@]HOST[?sasl=MECHANISM]. The list
// is empty if the address has no login.
func Login(u *url.URL) ([]sasl.Mechanism, error) {
	password, _ := u.User.Password()
	user := u.User.Username()
	switch mechanism := u.Query().Get("sasl"); {
	case u.User == nil && mechanism == "":
		return nil, nil
	case u.User == nil:
		return nil, errors.New("read the broker URL: sasl needs a user and a password")
	case mechanism == "" || mechanism == "plain":
		return []sasl.Mechanism{plain.Auth{User: user, Pass: password}.AsMechanism()}, nil
	case mechanism == "scram-sha-256":
		return []sasl.Mechanism{scram.Auth{User: user, Pass: password}.AsSha256Mechanism()}, nil
	case mechanism == "scram-sha-512":
		return []sasl.Mechanism{scram.Auth{User: user, Pass: password}.AsSha512Mechanism()}, nil
	}
	return nil, errors.New("read the broker URL: sasl must be plain, scram-sha-256 or scram-sha-512")
}
