// Package pulsar is the driver for Apache Pulsar. The driver uses the binary protocol for
// messages and the admin REST API for topics, subscriptions and metrics.
package pulsar

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/mqlab/mqlab/brokers"
)

// Driver implements brokers.Driver; the zero value is ready.
type Driver struct{}

// Name returns the product name.
func (Driver) Name() string { return "pulsar" }

// Scheme returns the scheme of Pulsar service URLs.
func (Driver) Scheme() string { return "pulsar" }

// maxName, in bytes, leaves room for a run's suffix. The broker uses the percent-encoded
// topic name as a file name in its metadata store.
const maxName = 180

// Check validates a destination.
func (Driver) Check(d brokers.Destination) error {
	for _, p := range d.Parts() {
		if err := checkTopic(p); err != nil {
			return err
		}
	}
	return nil
}

func checkTopic(d brokers.Destination) error {
	switch {
	case d.Topic == "":
		return errors.New("destination.topic is missing")
	case strings.Contains(d.Topic, "-partition-"):
		return errors.New("destination.topic must not contain -partition-, which Pulsar reserves")
	}
	if err := checkName("destination.topic", d.Topic); err != nil {
		return err
	}
	return checkName("consumer.subscription", d.Readers())
}

// checkName accepts only names that need no escaping in a URL, file name or qualified topic name.
func checkName(key, name string) error {
	if len(name) > maxName {
		return fmt.Errorf("%s must be at most %d bytes, to leave room for a run's suffix", key, maxName)
	}
	for _, r := range name {
		alphanumeric := r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r))
		if !alphanumeric && !strings.ContainsRune("-_.=", r) {
			return fmt.Errorf("%s contains %q; only letters, digits and - _ . = are allowed", key, r)
		}
	}
	if strings.Trim(name, ".") == "" {
		return fmt.Errorf("%s consists of dots only", key)
	}
	return nil
}

// Prepare creates non-partitioned topics with subscriptions at the first message, because
// Pulsar discards messages of a topic without subscriptions. An existing partitioned
// topic is refused.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return each(ctx, at, d, (*admin).create)
}

// Remove deletes the topics and their subscriptions, even if clients are connected.
func (Driver) Remove(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return each(ctx, at, d, (*admin).remove)
}

func each(ctx context.Context, at brokers.Address, d brokers.Destination, do func(*admin, context.Context, brokers.Destination) error) error {
	a, err := enter(ctx, at)
	if err != nil {
		return err
	}
	for _, p := range d.Parts() {
		if err := do(a, ctx, p); err != nil {
			return err
		}
	}
	return nil
}

// Probe asks the broker for its version.
func (Driver) Probe(ctx context.Context, at brokers.Address) (string, error) {
	a, err := enter(ctx, at)
	if err != nil {
		return "", err
	}
	return a.version, nil
}
