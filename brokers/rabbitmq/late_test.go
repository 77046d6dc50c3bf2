package rabbitmq_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	"github.com/mqlab/mqlab/brokers/standin"
	embedded "github.com/mqlab/mqlab/brokers/standin/amqp"
	"github.com/mqlab/mqlab/internal/short"
)

// State must not count an acked message, even if a busy broker reports a quorum tick late.
func TestLateTick(t *testing.T) {
	short.Skip(t)
	t.Run("by two ticks", func(t *testing.T) { lateTick(t, 250*time.Millisecond, 0) })
	t.Run("by seven, with late answers", func(t *testing.T) { lateTick(t, 700*time.Millisecond, 80*time.Millisecond) })
}

func lateTick(t *testing.T, by, answer time.Duration) {
	t.Helper()
	s, err := embedded.Open(t.Context(), standin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close() //nolint:errcheck // never fails
	own := brokertest.Address(t, s.URL()).URL()
	admin, err := url.Parse(own.Query().Get("management"))
	if err != nil {
		t.Fatal(err)
	}
	const tick = 100 * time.Millisecond
	api := httputil.NewSingleHostReverseProxy(admin)
	var old *httptest.ResponseRecorder // the stale API response
	var until atomic.Int64
	late := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if time.Now().UnixNano() > until.Load() {
			old = httptest.NewRecorder()
			api.ServeHTTP(old, r)
		}
		time.Sleep(answer)
		w.Write(old.Body.Bytes()) //nolint:errcheck // the driver reports a failed write
	}))
	defer late.Close()
	own.RawQuery = url.Values{"management": {late.URL}, "quorum-tick": {tick.String()}}.Encode()
	at := brokertest.Address(t, own.String())

	d := brokers.Destination{Queue: "late", Settings: brokers.Settings{"queue-type": "quorum"}}
	var driver rabbitmq.Driver
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(driver.Prepare(t.Context(), at, d))
	p, err := driver.OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	must(err)
	defer p.Close(t.Context()) //nolint:errcheck // the test is over
	c, err := driver.OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{Prefetch: 1})
	must(err)
	defer c.Close(t.Context()) //nolint:errcheck // the test is over
	i, err := driver.OpenInspector(t.Context(), at)
	must(err)
	defer i.Close() //nolint:errcheck // the test is over
	_, err = p.Send(t.Context(), brokers.Message{ID: "m"})
	must(err)
	m, err := c.Receive(t.Context())
	must(err)
	st, err := i.State(t.Context(), d)
	must(err)
	if st.Left != 1 {
		t.Errorf("before the ack %d are left", st.Left)
	}
	until.Store(time.Now().Add(by).UnixNano())
	must(m.Ack(t.Context()))
	if st, err = i.State(t.Context(), d); err != nil || st.Left != 0 {
		t.Errorf("after the ack %d are left: %v", st.Left, err)
	}
}
