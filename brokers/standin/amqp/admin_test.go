package amqp_test

import (
	"encoding/json"
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/amqp"
)

type object = map[string]any

// admin asks the management API as the inspector does.
type admin struct {
	t    *testing.T
	base string
	user string
}

func newAdmin(t *testing.T, s *embedded.Server) admin {
	t.Helper()
	u, err := url.Parse(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(http.DefaultClient.CloseIdleConnections)
	return admin{t: t, base: u.Query().Get("management"), user: "guest"}
}

func (a admin) get(path string, answer any) int {
	a.t.Helper()
	r, err := http.NewRequestWithContext(a.t.Context(), http.MethodGet, a.base+path, nil)
	if err != nil {
		a.t.Fatal(err)
	}
	r.SetBasicAuth(a.user, "guest")
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		a.t.Fatal(err)
	}
	defer func() { _ = res.Body.Close() }()
	if answer != nil {
		if err := json.NewDecoder(res.Body).Decode(answer); err != nil {
			a.t.Fatal(path, res.Status, err)
		}
	}
	return res.StatusCode
}

func (a admin) want(got, want any) {
	a.t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		a.t.Error(diff)
	}
}

func open(t *testing.T) (*embedded.Server, *amqp.Channel) {
	t.Helper()
	s, err := embedded.Open(t.Context(), standin.Options{Log: t.Output()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	c, err := amqp.Dial(s.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	ch, err := c.Channel()
	if err != nil {
		t.Fatal(err)
	}
	return s, ch
}

func TestAdmin(t *testing.T) {
	s, ch := open(t)
	a := newAdmin(t, s)
	if _, err := ch.QueueDeclare("q/1", true, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	if err := ch.Confirm(false); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		dc, err := ch.PublishWithDeferredConfirm("", "q/1", false, false, amqp.Publishing{})
		if err != nil || !dc.Wait() {
			t.Fatal(err)
		}
	}
	if _, _, err := ch.Get("q/1", false); err != nil {
		t.Fatal(err)
	}
	var list []object
	a.want(a.get("/api/queues/%2F?disable_stats=true&enable_queue_totals=true", &list), 200)
	a.want(list, []object{{"name": "q/1", "vhost": "/", "type": "classic", "messages": 3.0, "messages_ready": 2.0, "messages_unacknowledged": 1.0}})
	for _, path := range []string{"/", "/api/overview", "/api/queues/other"} {
		var answer object
		a.want(a.get(path, &answer), 501)
		a.want(answer, object{"error": "not_implemented", "reason": "GET " + path + " is not supported by mqlab's simulated broker"})
	}
	a.user = "nobody"
	var answer object
	a.want(a.get("/api/queues/%2F", &answer), 401)
	a.want(answer, object{"error": "not_authorized", "reason": "Login failed"})
}
