package main

import (
	"os"
	"regexp"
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
	"github.com/mqlab/mqlab/compose/container"
	kafkabroker "github.com/mqlab/mqlab/compose/kafka"
	"github.com/mqlab/mqlab/compose/native"
	pulsarbroker "github.com/mqlab/mqlab/compose/pulsar"
	rabbitmqbroker "github.com/mqlab/mqlab/compose/rabbitmq"
	rocketmqbroker "github.com/mqlab/mqlab/compose/rocketmq"
	"github.com/mqlab/mqlab/gate/wire"
)

// product bundles the packages that support a broker.
type product struct {
	driver  brokers.Driver
	client  string // the client library's module
	compose compose.Product
	wire    func() wire.Protocol // nil if no proxy exists, so external programs cannot be tested
}

func products() []product {
	return []product{
		{rabbitmq.Driver{}, "github.com/rabbitmq/amqp091-go", rabbitmqbroker.Product(), tap.Protocol},
		{kafka.Driver{}, "github.com/twmb/franz-go", kafkabroker.Product(), kafkatap.Protocol},
		{rocketmq.Driver{}, "github.com/apache/rocketmq-client-go/v2", rocketmqbroker.Product(), rocketmqtap.Protocol},
		{pulsar.Driver{}, "github.com/apache/pulsar-client-go", pulsarbroker.Product(), pulsartap.Protocol},
	}
}

func drivers() []brokers.Driver {
	var ds []brokers.Driver
	for _, p := range products() {
		ds = append(ds, p.driver)
	}
	return ds
}

func registry() *brokers.Registry { return brokers.NewRegistry(drivers()...) }

// productOf is productNamed for a test, which may have no broker.
func productOf(name string) (product, bool) {
	if name == brokers.NoProduct {
		return product{driver: brokers.None{}, wire: wire.NoProtocol}, true
	}
	return productNamed(name)
}

// driverOf returns the driver of a lab's product.
func driverOf(name string) (brokers.Driver, error) {
	if name == brokers.NoProduct {
		return brokers.None{}, nil
	}
	return registry().Driver(name)
}

func productNamed(name string) (product, bool) {
	for _, p := range products() {
		if p.driver.Name() == name {
			return p, true
		}
	}
	return product{}, false
}

// protocolOf returns the protocol for the product's proxy, or nil if the product has no proxy.
func protocolOf(name string) *wire.Protocol {
	known, ok := productOf(name)
	if !ok || known.wire == nil {
		return nil
	}
	p := known.wire()
	p.Login = os.Getenv(envLogin)
	for _, other := range products() {
		if other.wire != nil && other.driver.Name() != name {
			p.Others = append(p.Others, other.wire())
		}
	}
	for _, number := range regexp.MustCompile(`\d+`).FindAllString(os.Getenv(envAllowPorts), -1) {
		port, _ := strconv.Atoi(number) // a number that is too large allows no port
		p.Allowed = append(p.Allowed, port)
	}
	return &p
}

// envAllowPorts lists the ports of other brokers that a program may reach.
const envAllowPorts = "MQLAB_ALLOW_PORTS"

// envLogin is the default for --login. Saved labs never hold the password.
const envLogin = "MQLAB_LOGIN"

// brought returns the description that package compose needs to start the product.
func brought(name string) compose.Product {
	p, _ := productNamed(name)
	return p.compose
}

// providers returns the ways to obtain a broker, by name.
func providers() map[string]compose.Provider {
	return map[string]compose.Provider{compose.Container: &container.Provider{}, compose.Native: native.Provider{}, compose.Embedded: native.StandIns{}}
}
