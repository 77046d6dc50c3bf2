package amqp

import (
	"encoding/json"
	"net/http"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// manage serves the management API requests that the driver makes: the lists of exchanges and bindings, and that of queues
// with their ready and unacknowledged totals. The requests below /mqlab are extensions; see brokers.Clock.
func (s *Server) manage(w http.ResponseWriter, r *http.Request) {
	user, password, _ := r.BasicAuth()
	switch {
	case !s.allowed(user, password):
		writeJSON(w, http.StatusUnauthorized, map[string]string{"error": "not_authorized", "reason": "Login failed"})
	case r.Method == http.MethodPost && r.URL.Path == "/"+simclock.Path:
		by, err := simclock.ParseSkip(r.FormValue(simclock.Param))
		if err != nil {
			writeJSON(w, http.StatusBadRequest, map[string]string{"error": "bad_request", "reason": err.Error()})
			return
		}
		s.b.advance(by)
		writeJSON(w, http.StatusOK, s.b.nextDue())
	case r.Method == http.MethodGet && r.URL.EscapedPath() == "/api/bindings/%2F":
		writeJSON(w, http.StatusOK, s.b.bindings())
	case r.Method == http.MethodGet && r.URL.EscapedPath() == "/api/exchanges/%2F":
		writeJSON(w, http.StatusOK, s.b.exchangeTypes())
	case r.Method != http.MethodGet || r.URL.EscapedPath() != "/api/queues/%2F":
		writeJSON(w, http.StatusNotImplemented, map[string]string{"error": "not_implemented", "reason": r.Method + " " + r.URL.Path + " is not supported by mqlab's simulated broker"})
	default:
		writeJSON(w, http.StatusOK, s.b.totals())
	}
}

// totals is the part of RabbitMQ's response to
// disable_stats=true&enable_queue_totals=true that mqlab reads.
type totals struct {
	Name           string         `json:"name"`
	VHost          string         `json:"vhost"`
	Type           string         `json:"type"`
	Messages       int            `json:"messages"`
	Ready          int            `json:"messages_ready"`
	Unacknowledged int            `json:"messages_unacknowledged"`
	Arguments      map[string]any `json:"arguments,omitempty"`
	Exclusive      bool           `json:"exclusive,omitempty"`
	AutoDelete     bool           `json:"auto_delete,omitempty"`
}

func (b *broker) totals() []totals {
	list := []totals{}
	_ = b.do(func() error {
		for _, q := range b.queues {
			b.dropExpired(q)
			arguments := map[string]any{}
			if _, set := q.args.Get("x-delivery-limit"); set {
				arguments["x-delivery-limit"] = q.maxReturns
			}
			if q.ttl >= 0 {
				arguments["x-message-ttl"] = q.ttl
			}
			if q.idle >= 0 {
				arguments["x-expires"] = q.idle
			}
			if q.deadLetter {
				arguments["x-dead-letter-exchange"] = q.dlx
			}
			list = append(list, totals{q.name, "/", q.kind, q.ready.len() + q.unacked, q.ready.len(), q.unacked, arguments, q.owner != nil, q.autoDelete})
		}
		return nil
	})
	return list
}

func (b *broker) exchangeTypes() (list []map[string]string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, x := range b.exchanges {
		list = append(list, map[string]string{"name": x.name, "type": x.kind})
	}
	return list
}

func (b *broker) bindings() []map[string]any {
	list := []map[string]any{}
	add := func(exchange, queue, key string, args wire.Table) {
		arguments := map[string]any{}
		for _, field := range args {
			arguments[field.Name] = field.Value
		}
		list = append(list, map[string]any{"source": exchange, "destination": queue, "destination_type": "queue", "routing_key": key, "arguments": arguments})
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	for name := range b.queues {
		add("", name, name, nil)
	}
	for _, x := range b.exchanges {
		for _, bd := range x.bindings {
			add(x.name, bd.q.name, bd.key, bd.args)
		}
	}
	return list
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // fails only if the client has disconnected
}
