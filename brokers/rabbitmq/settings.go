package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/url"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// settings are the query parameters of a broker URL.
type settings struct {
	tls   bool
	admin *url.URL      // the management API
	tick  time.Duration // how often quorum queues report their metrics; 0 if unknown
}

// read parses the settings and rejects unknown parameters.
func read(at brokers.Address) (settings, error) {
	query, err := at.Settings("management", "quorum-tick")
	if err != nil {
		return settings{}, err
	}
	s := settings{tls: query.Has("tls")}
	if text := query.Get("quorum-tick"); text != "" {
		if s.tick, err = time.ParseDuration(text); err != nil || s.tick <= 0 {
			return settings{}, errors.New("read the broker URL: quorum-tick must be a duration such as 200ms")
		}
	}
	u, text := at.URL(), query.Get("management")
	switch {
	case text != "":
	case s.tls:
		text = "https://" + net.JoinHostPort(u.Hostname(), "15671")
	default:
		text = "http://" + net.JoinHostPort(u.Hostname(), "15672")
	}
	s.admin, err = url.Parse(text)
	if err != nil || s.admin.Host == "" {
		return settings{}, errors.New("read the broker URL: management must be a URL such as http://127.0.0.1:15672")
	}
	if s.admin.User == nil {
		s.admin.User = u.User
	}
	if s.admin.User == nil {
		s.admin.User = url.UserPassword("guest", "guest") // AMQP's own default
	}
	return s, nil
}

// Servers implements brokers.Locator.
func (Driver) Servers(_ context.Context, at brokers.Address) ([]string, error) {
	s, err := read(at)
	if err != nil {
		return nil, err
	}
	usual := "5672"
	if s.tls {
		usual = "5671"
	}
	return []string{net.JoinHostPort(at.URL().Hostname(), cmp.Or(at.URL().Port(), usual)), s.admin.Host}, nil
}
