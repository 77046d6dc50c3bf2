package rocketmq

import (
	"context"

	"github.com/mqlab/mqlab/brokers"
)

// BrokerOf is the broker's address as the name server advertises it. It asks without
// the settings of the address, that is without TLS.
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
