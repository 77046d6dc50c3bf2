package pulsar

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

// maxAnswer limits the size of an admin API response, in bytes.
const maxAnswer = 16 << 20

// earliest is the position before the first message, as the admin API writes it
// (https://pulsar.apache.org/docs/4.0.x/admin-api-topics/).
const earliest = `{"ledgerId":-1,"entryId":-1,"partitionIndex":-1}`

// admin is a client for the broker's REST API.
type admin struct {
	site    site
	version string // broker version
	http    *http.Client
}

// errExists is the result of a PUT for an existing resource.
var errExists = fmt.Errorf("%w: already exists", brokers.ErrRefused)

// call sends a request and decodes the JSON response into out, unless out is nil.
func (a *admin) call(ctx context.Context, method, path, query, body string, out any) error {
	u := a.site.admin
	u.Path, u.RawQuery = u.Path+"/admin/v2/"+path, query
	req, err := http.NewRequestWithContext(ctx, method, u.String(), bytes.NewReader([]byte(body)))
	if err != nil {
		return err
	}
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	if a.site.token != "" {
		req.Header.Set("Authorization", "Bearer "+a.site.token)
	}
	res, err := a.http.Do(req)
	if err != nil {
		return lost(ctx, unwrapURL(err))
	}
	defer res.Body.Close() //nolint:errcheck // read-only
	answer, err := io.ReadAll(io.LimitReader(res.Body, maxAnswer))
	switch {
	case err != nil:
		return lost(ctx, err)
	case res.StatusCode == http.StatusNotFound:
		return fmt.Errorf("%w: %w: %s", brokers.ErrRefused, brokers.ErrNotFound, reason(answer))
	case res.StatusCode == http.StatusConflict:
		return errExists
	case res.StatusCode >= 300:
		return fmt.Errorf("%w: HTTP %s", brokers.ErrRefused, strings.TrimSuffix(res.Status+": "+reason(answer), ": "))
	case out == nil:
		return nil
	}
	if err := json.Unmarshal(answer, out); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	return nil
}

// unwrapURL drops the URL and the method that net/http puts before an error.
func unwrapURL(err error) error {
	var e *url.Error
	if errors.As(err, &e) {
		return e.Err
	}
	return err
}

// reason extracts a short, single-line message from an error response.
func reason(answer []byte) string {
	var e struct {
		Reason string `json:"reason"`
	}
	text := string(answer)
	if json.Unmarshal(answer, &e) == nil && e.Reason != "" {
		text = e.Reason
	}
	text, _, _ = strings.Cut(strings.TrimSpace(text), "\n")
	if strings.HasPrefix(text, "<") {
		return "" // an HTML error page adds nothing to the status
	}
	return text[:min(len(text), 200)]
}

// namespace checks that the namespace exists. A missing namespace is ErrRefused but not
// ErrNotFound, because scenarios cannot name a namespace.
func (a *admin) namespace(ctx context.Context) error {
	err := a.call(ctx, http.MethodGet, "namespaces/"+a.site.namespace, "", "", nil)
	if errors.Is(err, brokers.ErrNotFound) {
		err = fmt.Errorf("%w: no such namespace", brokers.ErrRefused)
	}
	if err != nil {
		return fmt.Errorf("ask the admin API at %s (set in the broker URL with ?admin=http://HOST:PORT) for namespace %s: %w", a.site.admin.Host, a.site.namespace, err)
	}
	return nil
}

// path returns the topic's API path.
func (a *admin) path(d brokers.Destination) string {
	return "persistent/" + a.site.namespace + "/" + d.OnWire(d.Topic)
}

// create creates the topic and its subscription.
func (a *admin) create(ctx context.Context, d brokers.Destination) error {
	err := a.call(ctx, http.MethodPut, a.path(d), "", "", nil)
	if errors.Is(err, errExists) {
		err = a.plain(ctx, d)
	}
	if err != nil {
		return fmt.Errorf("create topic %s: %w", d.Topic, err)
	}
	if err := a.deduplicate(ctx, d); err != nil {
		return fmt.Errorf("enable deduplication for topic %s: %w", d.Topic, err)
	}
	err = a.call(ctx, http.MethodPut, a.path(d)+"/subscription/"+d.OnWire(d.Readers()), "", earliest, nil)
	if err != nil && !errors.Is(err, errExists) {
		return fmt.Errorf("create subscription %s of topic %s: %w", d.Readers(), d.Topic, err)
	}
	return nil
}

// deduplicate enables deduplication if d asks for it, and waits until the broker has read
// the policy from its system topic.
func (a *admin) deduplicate(ctx context.Context, d brokers.Destination) error {
	if !d.Is(deduplication) {
		return nil
	}
	if err := a.call(ctx, http.MethodPost, a.path(d)+"/deduplicationEnabled", "", "true", nil); err != nil {
		return err
	}
	for {
		s, err := a.stats(ctx, d)
		if err != nil || s.Deduplication == "Enabled" {
			return err
		}
		if err := pause(ctx); err != nil {
			return fmt.Errorf("status is still %s: %w", s.Deduplication, err)
		}
	}
}

// pollInterval is the delay between checks for an imminent change.
const pollInterval = 5 * time.Millisecond

// pause sleeps for pollInterval or returns the context's error.
func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pollInterval):
		return nil
	}
}

// plain checks that an existing topic is not partitioned.
func (a *admin) plain(ctx context.Context, d brokers.Destination) error {
	var meta struct {
		Partitions int `json:"partitions"`
	}
	if err := a.call(ctx, http.MethodGet, a.path(d)+"/partitions", "checkAllowAutoCreation=false", "", &meta); err != nil {
		return err
	}
	if meta.Partitions > 0 {
		return fmt.Errorf("%w: a topic of that name has %d partitions", brokers.ErrRefused, meta.Partitions)
	}
	return nil
}

// find checks that the topic exists. Opening a producer or consumer would create a missing topic.
func (a *admin) find(ctx context.Context, d brokers.Destination) error {
	return a.call(ctx, http.MethodGet, a.path(d)+"/subscriptions", "", "", nil)
}

// remove deletes the topic even if clients are connected. A missing topic is not an error.
func (a *admin) remove(ctx context.Context, d brokers.Destination) error {
	err := a.call(ctx, http.MethodDelete, a.path(d), "force=true", "", nil)
	if err != nil && !errors.Is(err, brokers.ErrNotFound) {
		return fmt.Errorf("delete topic %s: %w", d.Topic, err)
	}
	return nil
}

// stats are the admin API's statistics for a topic.
type stats struct {
	Deduplication string `json:"deduplicationStatus"`
	Subscriptions map[string]struct {
		Type           string `json:"type"`
		Backlog        int64  `json:"msgBacklog"`
		Delayed        int64  `json:"msgDelayed"`
		Unacknowledged int64  `json:"unackedMessages"`
		Consumers      []any  `json:"consumers"`
	} `json:"subscriptions"`
}

// stats fetches current statistics with the precise backlog, which counts entries. The
// default backlog is a difference of counters that individual acks can skew.
func (a *admin) stats(ctx context.Context, d brokers.Destination) (stats, error) {
	var s stats
	err := a.call(ctx, http.MethodGet, a.path(d)+"/stats",
		"getPreciseBacklog=true&subscriptionBacklogSize=false&getEarliestTimeInBacklog=false&excludePublishers=true", "", &s)
	if err != nil {
		return s, fmt.Errorf("read the statistics of topic %s: %w", d.Topic, err)
	}
	return s, nil
}
