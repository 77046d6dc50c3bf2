package main

import (
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
)

// A simulated broker that restarts on the same port keeps its URL.
func TestSimulatedBrokerRestarts(t *testing.T) {
	t.Parallel()
	for _, p := range products.All() {
		t.Run(p.Driver.Name(), func(t *testing.T) {
			var err error
			for range 3 { // another process may take the port in between
				if err = startTwice(t, p.Compose); !errors.Is(err, syscall.EADDRINUSE) {
					break
				}
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
}

func startTwice(t *testing.T, p compose.Product) error {
	s, err := p.StandIn(t.Context(), standin.Options{})
	if err != nil {
		return err
	}
	before := s.URL()
	u, err := url.Parse(before)
	if err != nil {
		return err
	}
	port, err := strconv.Atoi(u.Port())
	if err != nil {
		return err
	}
	if _, err := p.StandIn(t.Context(), standin.Options{Port: port}); err == nil {
		return errors.New("a second server could bind the same port")
	}
	if err := s.Close(); err != nil {
		return err
	}
	if s, err = p.StandIn(t.Context(), standin.Options{Port: port}); err != nil {
		return fmt.Errorf("start again: %w", err)
	}
	if s.URL() != before {
		t.Errorf("%s became %s", before, s.URL())
	}
	return s.Close()
}
