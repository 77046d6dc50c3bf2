package pulsar

import (
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
)

// maxRequestBody bounds a request's body, in bytes.
const maxRequestBody = 64 << 10

// handler returns the admin REST API.
func (s *Server) handler() http.Handler {
	mux := http.NewServeMux()
	const topics = "/admin/v2/persistent/{tenant}/{namespace}/{topic}"
	mux.HandleFunc("GET /admin/v2/namespaces/{tenant}/{namespace}", s.in(func(*http.Request) (int, any) {
		return http.StatusOK, map[string]any{}
	}))
	mux.HandleFunc("PUT "+topics, s.in(s.putTopic))
	mux.HandleFunc("DELETE "+topics, s.in(s.with(s.deleteTopic)))
	mux.HandleFunc("GET "+topics+"/partitions", s.in(func(*http.Request) (int, any) {
		return http.StatusOK, map[string]any{"partitions": 0, "deleted": false}
	}))
	mux.HandleFunc("GET "+topics+"/subscriptions", s.in(s.with(func(_ *http.Request, t *topic) (int, any) {
		names := []string{}
		for name := range t.subs {
			names = append(names, name)
		}
		slices.Sort(names)
		return http.StatusOK, names
	})))
	mux.HandleFunc("GET "+topics+"/stats", s.in(s.with(func(_ *http.Request, t *topic) (int, any) { return http.StatusOK, t.stats() })))
	mux.HandleFunc("POST "+topics+"/deduplicationEnabled", s.in(s.with(deduplicate)))
	mux.HandleFunc("PUT "+topics+"/subscription/{subscription}", s.in(s.with(putSubscription)))
	mux.HandleFunc("POST "+topics+"/subscription/{subscription}/skip_all", s.in(s.with(move)))
	mux.HandleFunc("POST "+topics+"/subscription/{subscription}/resetcursor/{since}", s.in(s.with(move)))
	mux.HandleFunc("POST /admin/v2/"+simclock.Path, s.advance)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		write(w, http.StatusNotImplemented, errorBody(r.Method+" "+r.URL.Path+" is not supported by mqlab's simulated broker"))
	})
	return s.requireToken(mux)
}

// requireToken rejects requests without the server's token, if a token is set.
func (s *Server) requireToken(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.token != "" && subtle.ConstantTimeCompare([]byte(r.Header.Get("Authorization")), []byte("Bearer "+s.token)) == 0 {
			write(w, http.StatusUnauthorized, errorBody("HTTP 401 Unauthorized"))
			return
		}
		h.ServeHTTP(w, r)
	})
}

func errorBody(reason string) any { return map[string]string{"reason": reason} }

// write sends a JSON response, or only the status if answer is nil.
func write(w http.ResponseWriter, status int, answer any) {
	if answer == nil {
		w.WriteHeader(status)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(answer) // fails only if the client has disconnected
}

// in checks the namespace and runs f under the broker's lock.
func (s *Server) in(f func(*http.Request) (int, any)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.PathValue("tenant")+"/"+r.PathValue("namespace") != namespace {
			write(w, http.StatusNotFound, errorBody("Namespace does not exist"))
			return
		}
		r.Body = http.MaxBytesReader(w, r.Body, maxRequestBody)
		s.b.mu.Lock()
		status, answer := f(r)
		s.b.mu.Unlock()
		write(w, status, answer)
	}
}

// with looks up the request's topic and passes it to f.
func (s *Server) with(f func(*http.Request, *topic) (int, any)) func(*http.Request) (int, any) {
	return func(r *http.Request) (int, any) {
		t := s.b.topics[r.PathValue("topic")]
		if t == nil {
			return http.StatusNotFound, errorBody("Topic persistent://" + namespace + "/" + r.PathValue("topic") + " not found")
		}
		return f(r, t)
	}
}

func (s *Server) putTopic(r *http.Request) (int, any) {
	if !s.b.create(r.PathValue("topic")) {
		return http.StatusConflict, errorBody("This topic already exists")
	}
	return http.StatusNoContent, nil
}

func (s *Server) deleteTopic(r *http.Request, t *topic) (int, any) {
	inUse := len(t.subs) > 0 || len(t.producers) > 0
	if r.URL.Query().Get("force") != "true" && inUse {
		return http.StatusPreconditionFailed, errorBody("Topic has active producers/subscriptions")
	}
	s.b.remove(t)
	return http.StatusNoContent, nil
}

// deduplicate enables or disables deduplication, which ignores messages sent earlier.
func deduplicate(r *http.Request, t *topic) (int, any) {
	var on bool
	if err := json.NewDecoder(r.Body).Decode(&on); err != nil {
		return http.StatusBadRequest, errorBody("the body is neither true nor false")
	}
	switch {
	case !on:
		t.last = nil
	case t.last == nil:
		t.last = map[string]uint64{}
	}
	return http.StatusNoContent, nil
}

// putSubscription creates a subscription at the latest position or, on request, the
// earliest. Other positions are unsupported.
func putSubscription(r *http.Request, t *topic) (int, any) {
	at := struct {
		Ledger int64 `json:"ledgerId"`
		Entry  int64 `json:"entryId"`
	}{1<<63 - 1, 1<<63 - 1}
	if err := json.NewDecoder(r.Body).Decode(&at); err != nil && !errors.Is(err, io.EOF) {
		return http.StatusBadRequest, errorBody("the body is not a position")
	}
	earliest, latest := at.Ledger == -1 && at.Entry == -1, at.Ledger == 1<<63-1 && at.Entry == 1<<63-1
	switch {
	case t.subs[r.PathValue("subscription")] != nil:
		return http.StatusConflict, errorBody("Subscription already exists for topic")
	case !earliest && !latest:
		return http.StatusNotImplemented, errorBody("mqlab's simulated broker supports only the earliest and the latest position")
	}
	t.subscribe(r.PathValue("subscription"), earliest)
	return http.StatusNoContent, nil
}

// move sets a subscription's cursor to the first entry published at or after {since}
// (Unix milliseconds), or past the last entry.
func move(r *http.Request, t *topic) (int, any) {
	s, to := t.subs[r.PathValue("subscription")], t.end()
	if s == nil {
		return http.StatusNotFound, errorBody("Subscription not found")
	}
	if since, err := strconv.ParseUint(r.PathValue("since"), 10, 64); err == nil {
		to = t.first
		for to < t.end() && t.at(to).published < since {
			to++
		}
	}
	clear(s.acked)
	clear(s.ackSets)
	s.mark = to
	s.rewind()
	return http.StatusNoContent, nil
}
