package store

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"github.com/mqlab/mqlab/scenario"
)

// sinkTimeout limits the wait for the sink's response. After a timeout, the outcome of the
// side effect is unknown.
const sinkTimeout = 3 * time.Second

// Sink is an HTTP client for the side effect of a delivery.
type Sink struct {
	Address string
	Key     string // the idempotency key
	Effect  scenario.Effect
}

// Affect performs the side effect.
func (s Sink) Affect(ctx context.Context) error {
	b, err := json.Marshal(s.Effect)
	if err == nil {
		_, err = s.call(ctx, http.MethodPost, s.Address, b)
	}
	if err != nil {
		return fmt.Errorf("perform the side effect of %s: %w", s.Key, err)
	}
	return nil
}

// Affected reports whether the side effect was performed.
func (s Sink) Affected(ctx context.Context) (bool, error) {
	q := url.Values{"key": {s.Key}, "messageId": {s.Effect.MessageID}, "aggregateId": {s.Effect.AggregateID}}
	answer, err := s.call(ctx, http.MethodGet, s.Address+"?"+q.Encode(), nil)
	if err != nil {
		return false, fmt.Errorf("query the side effect of %s: %w", s.Key, err)
	}
	return string(answer) == "true", nil
}

// call sends a request on a new connection, so that no request inherits a broken connection.
func (s Sink) call(ctx context.Context, method, to string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, sinkTimeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, method, to, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Close = true
	r.Header.Set("Idempotency-Key", s.Key)
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close() //nolint:errcheck // read-only
	b, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("the sink answered %s", answer.Status)
	}
	return b, err
}
