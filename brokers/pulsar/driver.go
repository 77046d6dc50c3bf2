// Package pulsar is the driver for Apache Pulsar: the binary protocol for the
// messages, the admin REST API for topics, subscriptions and numbers.
package pulsar

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// Driver implements brokers.Driver; the zero value is ready.
type Driver struct{}

// Name is the product's name.
func (Driver) Name() string { return "pulsar" }

// Scheme is that of Pulsar's service URLs.
func (Driver) Scheme() string { return "pulsar" }

// maxName leaves room for a run's suffix, in bytes: the broker keeps a topic's
// name in a file name of its metadata store, percent-encoded.
const maxName = 180

// Check says what is missing in a destination.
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
		return errors.New("destination.topic has -partition- in it, which Pulsar keeps for itself")
	}
	if err := checkName("destination.topic", d.Topic); err != nil {
		return err
	}
	return checkName("consumer.subscription", d.Readers())
}

// checkName lets through what needs no escape in a URL, a file name or a
// topic's full name.
func checkName(key, name string) error {
	if len(name) > maxName {
		return fmt.Errorf("%s is longer than the %d bytes that leave room for a run's suffix", key, maxName)
	}
	for _, r := range name {
		if !strings.ContainsRune("-_.=", r) && (r > 'z' || r < '0' || r > '9' && r < 'A' || r > 'Z' && r < 'a') {
			return fmt.Errorf("%s has %q in it; letters, digits and - _ . = are allowed", key, r)
		}
	}
	if strings.Trim(name, ".") == "" {
		return fmt.Errorf("%s consists of dots only", key)
	}
	return nil
}

// Prepare creates the topics, without partitions, and the subscriptions that
// read them, at the first message: what lies in a topic that nobody subscribes to is
// gone. A partitioned topic of that name is refused.
func (Driver) Prepare(ctx context.Context, at brokers.Address, d brokers.Destination) error {
	return each(ctx, at, d, (*admin).create)
}

// Remove deletes the topics with their subscriptions, whoever is on them.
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
