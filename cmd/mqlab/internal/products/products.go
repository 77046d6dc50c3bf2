// Package products is the registry of the brokers that mqlab supports.
package products

import (
	"os"
	"regexp"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	kafkatap "github.com/mqlab/mqlab/brokers/kafka/tap"
	"github.com/mqlab/mqlab/brokers/pulsar"
	pulsartap "github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	rocketmqtap "github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/compose"
	kafkabroker "github.com/mqlab/mqlab/compose/kafka"
	pulsarbroker "github.com/mqlab/mqlab/compose/pulsar"
	rabbitmqbroker "github.com/mqlab/mqlab/compose/rabbitmq"
	rocketmqbroker "github.com/mqlab/mqlab/compose/rocketmq"
	"github.com/mqlab/mqlab/observe/wire"
)

// Product bundles the packages that support a broker.
type Product struct {
	Driver  brokers.Driver
	Client  string // the client library's module
	Compose compose.Product
	Wire    func() wire.Protocol // nil if no proxy exists, so external programs cannot be tested
}

// All returns the products. The first that fits a test is its default.
func All() []Product {
	return []Product{
		{rabbitmq.Driver{}, "github.com/rabbitmq/amqp091-go", rabbitmqbroker.Product(), tap.Protocol},
		{kafka.Driver{}, "github.com/twmb/franz-go", kafkabroker.Product(), kafkatap.Protocol},
		{rocketmq.Driver{}, "github.com/apache/rocketmq-client-go/v2", rocketmqbroker.Product(), rocketmqtap.Protocol},
		{pulsar.Driver{}, "github.com/apache/pulsar-client-go", pulsarbroker.Product(), pulsartap.Protocol},
	}
}

// Drivers returns the driver of each product.
func Drivers() []brokers.Driver {
	var ds []brokers.Driver
	for _, p := range All() {
		ds = append(ds, p.Driver)
	}
	return ds
}

// Registry returns the drivers by name.
func Registry() *brokers.Registry { return brokers.NewRegistry(Drivers()...) }

// Of is Named for a test, which may have no broker.
func Of(name string) (Product, bool) {
	if name == brokers.NoProduct {
		return Product{Driver: brokers.None{}, Wire: wire.NoProtocol}, true
	}
	return Named(name)
}

// DriverOf returns the driver of a lab's product.
func DriverOf(name string) (brokers.Driver, error) {
	if name == brokers.NoProduct {
		return brokers.None{}, nil
	}
	return Registry().Driver(name)
}

// Named returns the product with a name.
func Named(name string) (Product, bool) {
	for _, p := range All() {
		if p.Driver.Name() == name {
			return p, true
		}
	}
	return Product{}, false
}

// ProtocolOf returns the protocol for the product's proxy, or nil if the product has no proxy.
func ProtocolOf(name string) *wire.Protocol {
	known, ok := Of(name)
	if !ok || known.Wire == nil {
		return nil
	}
	p := known.Wire()
	p.Login = os.Getenv(EnvLogin)
	for _, other := range All() {
		if other.Wire != nil && other.Driver.Name() != name {
			p.Others = append(p.Others, other.Wire())
		}
	}
	for _, number := range regexp.MustCompile(`\d+`).FindAllString(os.Getenv(EnvAllowPorts), -1) {
		port, _ := strconv.Atoi(number) // a number that is too large allows no port
		p.Allowed = append(p.Allowed, port)
	}
	return &p
}

// EnvAllowPorts lists the ports of other brokers that a program may reach.
const EnvAllowPorts = "MQLAB_ALLOW_PORTS"

// EnvLogin is the default for --login. Saved labs never hold the password.
const EnvLogin = "MQLAB_LOGIN"

// HasKey reports whether the scenarios of a product may have a key.
func HasKey(d brokers.Driver, name string) bool {
	return slices.ContainsFunc(d.Keys(), func(k brokers.Key) bool { return k.Name == name })
}

// At returns the product with a usual port, or nil.
func At(port int) brokers.Driver {
	for _, p := range All() {
		if p.Wire != nil && p.Wire().Port == port {
			return p.Driver
		}
	}
	return nil
}
