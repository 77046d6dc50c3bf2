package wire

import (
	"fmt"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// at is the proxy's address as programs expect it.
func (p Protocol) at(port int) string {
	host := net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	if p.Bare {
		return host
	}
	return p.Schemes[0] + "://" + host
}

// Whereabouts returns a replacer for ${broker.url}, ${broker.host} and ${broker.port}.
func (p Protocol) Whereabouts(port int) *strings.Replacer {
	return strings.NewReplacer("${broker.url}", p.at(port), "${broker.host}", "127.0.0.1", "${broker.port}", strconv.Itoa(port))
}

// Environment holds the variables of a program under test.
type Environment struct {
	Variables []string // each NAME=VALUE
	Replaced  []string // the names of the variables that now point to the proxy
	// Told is set if a variable now holds the proxy's port. Replacing only the host is not
	// enough, because another broker may listen on the usual port of this machine.
	Told bool
}

// Environment returns mqlab's environment without its own variables, and with the proxy in
// the place of every broker address. The entries in own are added.
func (p Protocol) Environment(port int, own []string) (e Environment, err error) {
	return p.environment(port, own, p.replacer(port))
}

// TracedEnvironment is Environment for a program whose connections the tracer redirects. It keeps
// the variables that only resemble a broker's address.
func (p Protocol) TracedEnvironment(port int, own []string) (Environment, error) {
	replace := p.replacer(port)
	return p.environment(port, own, func(name, value string) string {
		unrelated := unrelatedName.MatchString(name) && !strings.Contains(value, "://")
		if unrelated || value == strconv.Itoa(p.Port) { // the usual port leads to the proxy anyway
			return value
		}
		return replace(name, value)
	})
}

// unrelatedName matches the variables of other protocols, and variables with names in the place of addresses.
var unrelatedName = regexp.MustCompile(
	`(?i)MQTT|STOMP|NATS|REDIS|(TOPIC|QUEUE|EXCHANGE|GROUP|IMAGE|VERSION|PARTITION|OFFSET|_ID)S?(_NAMES?)?$`)

func (p Protocol) environment(port int, own []string, replace func(string, string) string) (e Environment, err error) {
	for _, kv := range os.Environ() {
		name, value, _ := strings.Cut(kv, "=")
		if strings.HasPrefix(name, "MQLAB_") {
			continue
		}
		fresh := replace(name, value)
		if fresh != value {
			e.Replaced = append(e.Replaced, name)
			e.Told = e.Told || strings.Contains(fresh, strconv.Itoa(port))
		}
		e.Variables = append(e.Variables, name+"="+fresh)
	}
	for _, kv := range own {
		name, value, ok := strings.Cut(kv, "=")
		if !ok || name == "" {
			return e, fmt.Errorf("env: %q is not NAME=VALUE", kv)
		}
		e.Variables = append(e.Variables, name+"="+p.Whereabouts(port).Replace(value))
	}
	return e, nil
}

const loopback = "127.0.0.1"

var (
	anyAddress = regexp.MustCompile(`[\w.-]+:\d+\b`)
	hostList   = regexp.MustCompile(`^[\w.-]*[a-zA-Z.][\w.-]*(, ?[\w.-]+)*$`)
	hostName   = regexp.MustCompile(`(?i)(HOST|HOSTNAME|SERVER)$`)
	listName   = regexp.MustCompile(`(?i)(ADDRESSES|BROKERS|SERVERS)$`)
	portName   = regexp.MustCompile(`(?i)PORT$`)
	// lookupURL matches a client's own service URL, but not the URL of an admin API or a login server.
	lookupURL = regexp.MustCompile(`(?i)^(SPRING_)?[A-Z]+(_CLIENT|_BROKER)?(_SERVICE)?_?UR[LI]=https?://[^/]+/?$`)
	// otherName matches variables that mention the broker but do not hold its address.
	otherName = regexp.MustCompile(`(?i)V(IRTUAL)?_?HOST|METRICS|MANAGEMENT|JMX|HEALTH|EXPORTER|PROMETHEUS|REGISTRY|HTTP|PASSWORD|(TRANS|SUP|RE|IM|EX)PORT$`)
)

// replacer returns a function that puts the proxy's address into the value of a variable.
func (p Protocol) replacer(port int) func(name, value string) string {
	if p.Absent() {
		return func(_, value string) string { return value }
	}
	number, names := strconv.Itoa(port), strings.Join(p.Names, "|")
	address := net.JoinHostPort(loopback, number)
	urls := regexp.MustCompile(`(?i)\b(?:` + strings.ReplaceAll(strings.Join(p.Schemes, "|"), "+", `\+`) + `)://[^\s,;"']+`)
	if p.KeepsPath {
		urls = regexp.MustCompile(`(?i)\b` + p.Schemes[0] + `://(?:[^\s,;"']*@)?[^\s,;"'/?]+|` + urls.String())
	}
	usualPort := regexp.MustCompile(`[\w.-]+:` + strconv.Itoa(p.Port) + `\b`)
	mentions := regexp.MustCompile(`(?i)` + names)
	inJSON := func(key, value string) *regexp.Regexp { // as in SPRING_APPLICATION_JSON
		return regexp.MustCompile(`(?i)((?:` + names + `)\w*(?:\.|"\s*:\s*\{[^{}]*")(?:` + key + `)"\s*:\s*"?)` + value)
	}
	jsonHost, jsonPort, jsonList := inJSON("host", `[\w.-]+`), inJSON("port", `\d+`), inJSON("addresses|bootstrap-servers", `\w[^"]*`)
	return func(name, value string) string {
		fresh := usualPort.ReplaceAllString(urls.ReplaceAllString(value, p.at(port)), address)
		fresh = jsonHost.ReplaceAllString(fresh, "${1}"+loopback)
		fresh = jsonPort.ReplaceAllString(fresh, "${1}"+number)
		fresh = jsonList.ReplaceAllString(fresh, "${1}"+address)
		switch {
		case value == strconv.Itoa(p.Port):
			return number
		case !mentions.MatchString(name), otherName.MatchString(name):
		case p.WebLookup && lookupURL.MatchString(name+"="+value):
			return p.at(port)
		case strings.Contains(value, "://"):
		case anyAddress.MatchString(value):
			return anyAddress.ReplaceAllString(value, address)
		case listName.MatchString(name) && hostList.MatchString(value):
			return address
		case hostName.MatchString(name):
			return loopback
		case portName.MatchString(name):
			return number
		}
		return fresh
	}
}
