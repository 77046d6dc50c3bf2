package rocketmq

import (
	"context"
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Set updates the broker's settings and its configuration file.
func (Driver) Set(ctx context.Context, at brokers.Address, settings []string) error {
	s, err := open(ctx, at, "")
	if err != nil {
		return err
	}
	defer s.close()
	if _, err := s.broker.ask(ctx, wire.ChangeConfig, nil, []byte(strings.Join(settings, "\n"))); err != nil {
		return fmt.Errorf("set %s: %w", strings.Join(settings, ", "), err)
	}
	return nil
}
