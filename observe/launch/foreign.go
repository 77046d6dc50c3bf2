package launch

import (
	"regexp"
	"slices"

	"github.com/mqlab/mqlab/observe/wire"
)

// unproxied stands for MQTT and STOMP. RabbitMQ and other brokers serve these protocols, and the
// proxy follows neither. Beside has the ports for TLS and WebSocket.
var unproxied = wire.Protocol{
	Port:   1883,
	Beside: []int{8883, 15675, 15676, 61613, 61614, 15673, 15674},
	Greets: regexp.MustCompile(`^\x10(?s:.{1,4})\x00(\x04MQTT|\x06MQIsdp)|^(CONNECT|STOMP)\r?\n|` +
		`^GET (?s:.*)\n(?i:sec-websocket-protocol:.*(mqtt|stomp|amqp))`).Match,
}

// foreigners recognizes the connections to brokers that the proxy does not stand before. Such a
// broker may be in production.
type foreigners struct {
	protocols []wire.Protocol
	allowed   []int
}

func foreignersOf(p wire.Protocol) foreigners {
	return foreigners{protocols: append([]wire.Protocol{unproxied}, p.Others...), allowed: p.Allowed}
}

// listen returns the foreign broker whose usual port a port is.
func (f foreigners) listen(port uint16) (wire.Protocol, bool) {
	return f.find(port, func(p wire.Protocol) bool {
		return slices.Contains(append([]int{p.Port, p.Secure}, p.Beside...), int(port))
	})
}

// greeted returns the foreign broker for which the first bytes to a port are meant.
func (f foreigners) greeted(port uint16, first []byte) (wire.Protocol, bool) {
	return f.find(port, func(p wire.Protocol) bool { return p.Greets(first) })
}

func (f foreigners) find(port uint16, is func(wire.Protocol) bool) (wire.Protocol, bool) {
	if i := slices.IndexFunc(f.protocols, is); i >= 0 && port != 0 && !slices.Contains(f.allowed, int(port)) {
		return f.protocols[i], true
	}
	return wire.Protocol{}, false
}
