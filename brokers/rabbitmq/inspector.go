package rabbitmq

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// maxAnswer limits the size of a management API response, in bytes.
const maxAnswer = 16 << 20

// pollInterval is the delay before inconsistent counts are read again. A classic queue's
// totals were measured to lag by at most 8 ms.
const pollInterval = 2 * time.Millisecond

// A busy broker reports a quorum tick late: by over 400 ms when sharing two processors
// with fifty processes. Responses are then slow too, so State waits lateAnswers response
// times beyond the tick, and at least lateTick if ticks are long.
const (
	lateTick    = 500 * time.Millisecond
	lateAnswers = 10
)

// inspector reads ready messages and consumers with an AMQP passive declare, and
// unacknowledged messages from the management API.
type inspector struct {
	s *session
	settings
	vhost string
	http  *http.Client
}

// OpenInspector connects to the broker and its management API. The URL parameter
// management=http://host:port locates the API; the default is port 15672 of the broker's
// host. Quorum queues also need quorum-tick; see errTick.
func (Driver) OpenInspector(ctx context.Context, at brokers.Address) (brokers.Inspector, error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return nil, err
	}
	return i, nil
}

func openInspector(ctx context.Context, at brokers.Address) (*inspector, error) {
	set, err := read(at)
	if err != nil {
		return nil, err
	}
	s, err := open(ctx, at, options{name: "mqlab inspector"})
	if err != nil {
		return nil, err
	}
	i := &inspector{s: s, settings: set, vhost: strings.TrimPrefix(at.URL().Path, "/"),
		http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 1}}}
	if i.vhost == "" {
		i.vhost = "/"
	}
	if _, err := i.queues(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("ask the management API at %s (set in the broker URL with ?management=http://HOST:PORT): %w", i.admin.Host, err), i.Close())
	}
	return i, nil
}

var errTick = errors.New("a quorum queue updates its metrics once per tick, and the tick interval is unknown: " +
	"add quorum-tick=5s (or the broker's quorum_tick_interval) to the query of the broker URL; each inspection takes that long")

// queue is the management API's description of a queue.
type queue struct {
	Name           string `json:"name"`
	Type           string `json:"type"`
	Exclusive      bool   `json:"exclusive"`
	AutoDelete     bool   `json:"auto_delete"`
	Ready          int64  `json:"messages_ready"`
	Unacknowledged int64  `json:"messages_unacknowledged"`
	// Both are objects, but some versions write an empty object as a list.
	Arguments any `json:"arguments"`
	Policy    any `json:"effective_policy_definition"`
}

// queues reads the totals of every queue of the vhost. With disable_stats and
// enable_queue_totals they come from the queues' own counters; the ordinary
// numbers are seconds old (https://www.rabbitmq.com/docs/management).
func (i *inspector) queues(ctx context.Context) (qs []queue, err error) {
	err = i.list(ctx, "queues", "disable_stats=true&enable_queue_totals=true", &qs)
	return qs, err
}

// list reads all objects of a kind in the vhost.
func (i *inspector) list(ctx context.Context, kind, query string, into any) error {
	u := i.resource(kind, i.vhost)
	u.RawQuery = query
	body, err := i.manage(ctx, http.MethodGet, u)
	if err == nil {
		err = json.Unmarshal(body, into)
	}
	if err != nil {
		return fmt.Errorf("ask for the %s: %w", kind, err)
	}
	return nil
}

// resource returns the URL of something in the management API. A name may contain a slash.
func (i *inspector) resource(kind string, names ...string) url.URL {
	u := *i.admin
	u.Path, u.RawPath = strings.TrimSuffix(u.Path, "/")+"/api/"+kind, strings.TrimSuffix(u.EscapedPath(), "/")+"/api/"+kind
	for _, name := range names {
		u.Path, u.RawPath = u.Path+"/"+name, u.RawPath+"/"+url.PathEscape(name)
	}
	return u
}

// manage makes a request to the management API. Its body is JSON.
func (i *inspector) manage(ctx context.Context, method string, u url.URL, body ...byte) ([]byte, error) {
	u.User = nil
	req, err := http.NewRequestWithContext(ctx, method, u.String(), bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	password, _ := i.admin.User.Password()
	req.SetBasicAuth(i.admin.User.Username(), password)
	res, err := i.http.Do(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	if res.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%w: %w: HTTP %s", brokers.ErrRefused, brokers.ErrNotFound, res.Status)
	}
	if res.StatusCode >= http.StatusMultipleChoices {
		return nil, fmt.Errorf("%w: HTTP %s", brokers.ErrRefused, res.Status)
	}
	return io.ReadAll(io.LimitReader(res.Body, maxAnswer))
}

// Survey returns the queues of the virtual host.
func (i *inspector) Survey(ctx context.Context, d brokers.Destination) (map[string]brokers.Queue, error) {
	qs, err := i.queues(ctx)
	if err != nil {
		return nil, err
	}
	ready, consumers, err := i.look(ctx, d)                // the totals of a quorum queue can be seconds old
	if err != nil && !errors.Is(err, brokers.ErrRefused) { // refused: the queue is missing or exclusive
		return nil, err
	}
	all := map[string]brokers.Queue{}
	for _, q := range qs {
		ttl, _ := q.setting("message-ttl").(float64)
		found := brokers.Queue{Messages: q.Ready + q.Unacknowledged, Forwards: q.setting("dead-letter-exchange") != nil, TTL: time.Duration(ttl) * time.Millisecond}
		found.Stream, found.DefaultLimit = q.Type == "stream", q.Type == "quorum" && q.setting("delivery-limit") == nil
		if limit, set := q.setting("delivery-limit").(float64); set {
			found.Attempts = max(0, int(limit)+1) // -1 turns the limit off
		} else if found.DefaultLimit {
			found.Attempts = brokers.DefaultDeliveryLimit + 1
		}
		found.NoTimeout = q.Type == "classic" && !timesClassicQueuesOut(i.s.conn.Properties["version"])
		if q.Name == d.OnWire(d.Queue) {
			found.Messages, found.Consumers = max(found.Messages, ready), consumers
		}
		all[q.Name] = found
	}
	return all, nil
}

// timesClassicQueuesOut reports whether consumer_timeout applies to classic queues, as it did before 4.3.
func timesClassicQueuesOut(version any) bool {
	var major, minor int
	_, _ = fmt.Sscanf(fmt.Sprint(version), "%d.%d", &major, &minor) // an unknown version counts as old
	return major < 4 || major == 4 && minor < 3
}

// setting returns a queue's argument, or else the value from its policy.
func (q queue) setting(name string) any {
	arguments, _ := q.Arguments.(map[string]any)
	if value, ok := arguments["x-"+name]; ok {
		return value
	}
	policy, _ := q.Policy.(map[string]any)
	return policy[name]
}

// State queries the management API between two passive declares and retries until all
// three agree on the ready count. For a quorum queue, the API query must start at least a
// full tick after the call to State.
func (i *inspector) State(ctx context.Context, d brokers.Destination) (brokers.State, error) {
	start, old := time.Now(), i.tick+min(3*i.tick, lateTick)
	for {
		before, consumers, err := i.look(ctx, d)
		if err != nil {
			return brokers.State{}, err
		}
		asked := time.Now()
		qs, err := i.queues(ctx)
		if err != nil {
			return brokers.State{}, err
		}
		old = max(old, i.tick+lateAnswers*time.Since(asked))
		after, consumersAfter, err := i.look(ctx, d)
		if err != nil {
			return brokers.State{}, err
		}
		wait := pollInterval
		for _, q := range qs {
			consistent := before == q.Ready && after == q.Ready && consumers == consumersAfter
			switch {
			case q.Name != d.OnWire(d.Queue):
			case q.Type == "quorum" && i.tick == 0:
				return brokers.State{}, fmt.Errorf("inspect queue %s: %w", d.Queue, errTick)
			case q.Type == "quorum" && asked.Sub(start) < old:
				wait = old - asked.Sub(start)
			case consistent:
				return state(q, consumers, time.Since(start)), nil
			}
		}
		select {
		case <-ctx.Done():
			return brokers.State{}, fmt.Errorf("AMQP and the management API disagree about queue %s: %w", d.Queue, ctx.Err())
		case <-time.After(wait):
		}
	}
}

// look reads the counts from the queue process with a passive declare.
func (i *inspector) look(ctx context.Context, d brokers.Destination) (ready, consumers int64, err error) {
	err = i.s.call(ctx, func() error {
		if i.s.ch.IsClosed() { // declaring a missing queue closes the channel
			ch, err := i.s.conn.Channel()
			if err != nil {
				return err
			}
			i.s.ch = ch
		}
		q, err := i.s.ch.QueueDeclarePassive(d.OnWire(d.Queue), false, false, false, false, nil)
		ready, consumers = int64(q.Messages), int64(q.Consumers)
		return err
	})
	if err != nil {
		return 0, 0, fmt.Errorf("inspect queue %s: %w", d.Queue, err)
	}
	return ready, consumers, nil
}

func state(q queue, consumers int64, took time.Duration) brokers.State {
	depth := q.Ready + q.Unacknowledged
	return brokers.State{Left: depth, Idle: consumers == 0 && q.Unacknowledged == 0, Took: took, Figures: map[string]*int64{
		"ready": &q.Ready, "unacknowledged": &q.Unacknowledged, "depth": &depth, "consumers": &consumers,
	}}
}

// Close closes the connections.
func (i *inspector) Close() error {
	i.http.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	return i.s.close(ctx)
}
