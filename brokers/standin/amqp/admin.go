package amqp

import (
	"encoding/json"
	"net/http"
)

// manage answers the one request of the management API that the driver makes:
// the queues with the totals of ready and unacknowledged messages.
func (s *Server) manage(w http.ResponseWriter, r *http.Request) {
	user, password, _ := r.BasicAuth()
	switch {
	case !s.allowed(user, password):
		writeJSON(w, http.StatusUnauthorized, map[string]string{"error": "not_authorized", "reason": "Login failed"})
	case r.Method != http.MethodGet || r.URL.EscapedPath() != "/api/queues/%2F":
		writeJSON(w, http.StatusNotImplemented, map[string]string{"error": "not_implemented", "reason": r.Method + " " + r.URL.Path + " is not served here"})
	default:
		writeJSON(w, http.StatusOK, s.b.totals())
	}
}

// totals are what RabbitMQ says of a queue with disable_stats=true and
// enable_queue_totals=true, as far as somebody reads it.
type totals struct {
	Name           string         `json:"name"`
	VHost          string         `json:"vhost"`
	Type           string         `json:"type"`
	Messages       int            `json:"messages"`
	Ready          int            `json:"messages_ready"`
	Unacknowledged int            `json:"messages_unacknowledged"`
	Arguments      map[string]any `json:"arguments,omitempty"`
}

func (b *broker) totals() []totals {
	list := []totals{}
	_ = b.do(func() error {
		for _, q := range b.queues {
			b.dropExpired(q)
			arguments := map[string]any{}
			if q.ttl >= 0 {
				arguments["x-message-ttl"] = q.ttl
			}
			if q.deadLetter {
				arguments["x-dead-letter-exchange"] = q.dlx
			}
			list = append(list, totals{q.name, "/", q.kind, q.ready.len() + q.unacked, q.ready.len(), q.unacked, arguments})
		}
		return nil
	})
	return list
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(v) // the client has gone if it fails
}
