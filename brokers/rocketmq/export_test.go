package rocketmq

import (
	"context"

	"github.com/mqlab/mqlab/brokers"
)

// BrokerOf returns the broker address that the name server advertises. BrokerOf ignores
// the URL's settings and so never uses TLS.
func BrokerOf(ctx context.Context, at brokers.Address) (string, error) {
	u := at.URL()
	u.RawQuery = ""
	at, err := brokers.ParseAddress(u.String())
	if err != nil {
		return "", err
	}
	s, err := open(ctx, at, "")
	if err != nil {
		return "", err
	}
	defer s.close()
	return s.addr, nil
}
