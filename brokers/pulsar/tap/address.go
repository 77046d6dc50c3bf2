package tap

import (
	"net"
	"net/url"
	"strconv"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
	"github.com/mqlab/mqlab/observe/wire"
)

// logIn replaces the program's login with the token of the broker's address.
func (t *tap) logIn(connect pulsar.Frame) []byte {
	const data, method = 3, 5
	token, ok := t.broker.User.Password()
	if !ok {
		return connect.Raw
	}
	return pulsar.Append(nil, connect.Kind, connect.Without(data, method).Text(data, token).Text(method, "token"), nil)
}

// redirect replaces the broker's addresses in the response to a lookup with the proxy's address.
func (t *tap) redirect(f pulsar.Frame) ([]byte, error) {
	const plainURL, secureURL = 1, 2
	server := f.Text(plainURL)
	if wire.Encrypted(t.broker) {
		server = f.Text(secureURL)
	}
	at, err := url.Parse(server)
	if err != nil || at.Host == "" { // a failed lookup has no address
		return f.Raw, err
	}
	port, err := t.way(at.Host)
	proxy := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	b := f.Without(plainURL, secureURL).Text(plainURL, "pulsar://"+proxy).Text(secureURL, "pulsar+ssl://"+proxy)
	return pulsar.Append(nil, f.Kind, b, nil), err
}
