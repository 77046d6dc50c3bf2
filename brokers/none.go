package brokers

import (
	"context"
	"errors"
)

// None is the Driver and the Control of a tested service that uses no broker. No Registry holds None.
type None struct{}

// NoProduct is the name of None.
const NoProduct = "none"

var errNone = errors.New("the test has no broker")

// Name returns NoProduct.
func (None) Name() string { return NoProduct }

// Scheme returns NoProduct.
func (None) Scheme() string { return NoProduct }

// Keys returns no key.
func (None) Keys() []Key { return nil }

// Redelivered returns no mark.
func (None) Redelivered() []Redelivered { return nil }

// Figures returns no figure.
func (None) Figures() []string { return nil }

// SentWord returns the word of most products.
func (None) SentWord() string { return "produced" }

// LeftWord returns the word of most products.
func (None) LeftWord() string { return "backlog" }

// Check fails.
func (None) Check(Destination) error { return errNone }

// Instance fails.
func (None) Instance(ConsumerOptions) (string, error) { return "", errNone }

// Prepare fails.
func (None) Prepare(context.Context, Address, Destination) error { return errNone }

// Remove fails.
func (None) Remove(context.Context, Address, Destination) error { return errNone }

// OpenProducer fails.
func (None) OpenProducer(context.Context, Address, Destination, ProducerOptions) (Producer, error) {
	return nil, errNone
}

// OpenConsumer fails.
func (None) OpenConsumer(context.Context, Address, Destination, ConsumerOptions) (Consumer, error) {
	return nil, errNone
}

// OpenInspector fails.
func (None) OpenInspector(context.Context, Address) (Inspector, error) { return nil, errNone }

// Probe fails.
func (None) Probe(context.Context, Address) (string, error) { return "", errNone }

// Servers returns no server.
func (None) Servers(context.Context, Address) ([]string, error) { return nil, nil }

// Origin names NoProduct as the product and as the provider.
func (None) Origin() Origin { return Origin{Product: NoProduct, Provider: NoProduct} }

// Died returns nil.
func (None) Died() <-chan struct{} { return nil }

// Log returns nil.
func (None) Log() []byte { return nil }

// Act fails.
func (None) Act(context.Context, Act) error { return errNone }

// Release does nothing.
func (None) Release() error { return nil }
