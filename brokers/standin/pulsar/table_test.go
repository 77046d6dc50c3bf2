package pulsar

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	wire "github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// Every unsupported command is refused, and the connection stays open.
func TestUnservedCommands(t *testing.T) {
	r := enter(t)
	for kind, q := range requests() {
		if q.serve != nil {
			continue
		}
		r.send(kind, wire.Body(nil).Number(q.id, 77), nil)
		r.refused(q.name, 77, codeNotAllowed)
		if !slices.ContainsFunc(NotServed(), func(s string) bool { return strings.Contains(s, q.name) }) {
			t.Errorf("%s is not listed", q.name)
		}
	}
}

// Every feature of the table is refused.
func TestUnservedFeatures(t *testing.T) {
	refusals := map[feature]func(*raw){
		featureReader: func(r *raw) {
			r.send(wire.Subscribe, subscribeBody(9, 1, exclusive).Number(8, 0), nil)
			r.refused("reader", 1, codeNotAllowed)
		},
		featureCompacted: func(r *raw) {
			r.send(wire.Subscribe, subscribeBody(9, 1, exclusive).Number(11, 1), nil)
			r.refused("compacted", 1, codeNotAllowed)
		},
		featureSticky: func(r *raw) {
			r.send(wire.Subscribe, subscribeBody(9, 1, keyShared).Blob(17, wire.Body(nil).Number(1, 1)), nil)
			r.refused("hash ranges", 1, codeNotAllowed)
		},
		featureAccessMode: func(r *raw) {
			r.send(wire.Producer, producerBody(9, 1).Number(10, 1), nil)
			r.refused("access mode", 1, codeNotAllowed)
		},
		featureTransactions: func(r *raw) { r.sendRefused(wire.Body(nil).Number(4, 1), meta()) },
		featureChunks:       func(r *raw) { r.sendRefused(nil, meta().Number(27, 2)) },
	}
	for _, name := range NotServed() {
		if strings.HasPrefix(name, "command ") || strings.HasPrefix(name, "topics created") || strings.HasPrefix(name, "the admin") {
			continue // covered by other tests
		}
		t.Run(name, func(t *testing.T) {
			try := refusals[feature(name)]
			if try == nil {
				t.Fatal("no test case for this feature")
			}
			try(enter(t))
		})
	}
}

// sendRefused sends a message on a new producer and reads the refusal.
func (r *raw) sendRefused(extra, meta wire.Body) {
	r.Helper()
	r.send(wire.Producer, producerBody(1, 1), nil)
	if c := r.next(); c.Kind != wire.ProducerSuccess {
		r.Fatalf("got command %d", c.Kind)
	}
	r.send(wire.Send, append(wire.Body(nil).Number(1, 1).Number(2, 3), extra...), message(meta))
	if c := r.next(); c.Kind != wire.SendError || c.Number(2, 0) != 3 || c.Number(3, 0) != codeNotAllowed {
		r.Errorf("got %+v", c)
	}
}

func TestMissingTopicIsNotMade(t *testing.T) {
	r := enter(t)
	r.send(wire.Producer, wire.Body(nil).Text(1, "persistent://public/default/nope").Number(2, 1).Number(3, 4), nil)
	r.refused("producer", 4, codeTopicNotFound)
	r.send(wire.Subscribe, wire.Body(nil).Text(1, "persistent://public/default/nope").Text(2, "s").Number(3, 0).Number(4, 1).Number(5, 6), nil)
	r.refused("consumer", 6, codeTopicNotFound)
	if status, _ := r.ask(http.MethodGet, "persistent/public/default/nope/stats"); status != http.StatusNotFound {
		t.Errorf("the topic was created: HTTP %d", status)
	}
}

func TestUnservedAdmin(t *testing.T) {
	r := enter(t)
	for path, want := range map[string]int{
		"GET clusters": http.StatusNotImplemented,
		"PUT persistent/public/default/t/partitions":                http.StatusNotImplemented,
		"POST persistent/public/default/t/unload":                   http.StatusNotImplemented,
		"GET persistent/public/default/t/internalStats":             http.StatusNotImplemented,
		"GET namespaces/public/nope":                                http.StatusNotFound,
		"PUT persistent/public/nope/t":                              http.StatusNotFound,
		"PUT persistent/public/default/t":                           http.StatusConflict,
		"DELETE persistent/public/default/t2":                       http.StatusNotFound,
		"PUT persistent/public/default/t2/subscription/s":           http.StatusNotFound,
		"PUT persistent/public/default/t/subscription/s":            http.StatusNoContent,
		"GET persistent/public/default/t/partitions?x=y":            http.StatusOK,
		"GET persistent/public/default/t/subscriptions":             http.StatusOK,
		"PATCH persistent/public/default/t":                         http.StatusNotImplemented,
		"DELETE persistent/public/default/t/subscription/s?force=1": http.StatusNotImplemented,
	} {
		method, rest, _ := strings.Cut(path, " ")
		if status, answer := r.ask(method, rest); status != want {
			t.Errorf("%s: HTTP %d %s, want %d", path, status, answer, want)
		}
	}
}
