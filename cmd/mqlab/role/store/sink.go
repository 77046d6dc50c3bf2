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

	"github.com/mqlab/mqlab/labs"
)

// sinkPatience is how long a consumer waits for the sink's answer. After it nobody
// knows whether the effect was done.
const sinkPatience = 3 * time.Second

// Sink is where the effect of one delivery goes.
type Sink struct {
	Address string
	Key     string // the idempotency key
	Effect  labs.Effect
}

// Affect asks for the effect.
func (s Sink) Affect(ctx context.Context) error {
	b, err := json.Marshal(s.Effect)
	if err == nil {
		_, err = s.call(ctx, http.MethodPost, s.Address, b)
	}
	if err != nil {
		return fmt.Errorf("have the effect of %s: %w", s.Key, err)
	}
	return nil
}

// Affected asks whether it was done.
func (s Sink) Affected(ctx context.Context) (bool, error) {
	q := url.Values{"key": {s.Key}, "messageId": {s.Effect.MessageID}, "aggregateId": {s.Effect.AggregateID}}
	answer, err := s.call(ctx, http.MethodGet, s.Address+"?"+q.Encode(), nil)
	if err != nil {
		return false, fmt.Errorf("ask for the effect of %s: %w", s.Key, err)
	}
	return string(answer) == "true", nil
}

// call is one request on a connection of its own, which no later one can find broken.
func (s Sink) call(ctx context.Context, method, to string, body []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, sinkPatience)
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
	defer answer.Body.Close() //nolint:errcheck // it was read
	b, err := io.ReadAll(answer.Body)
	if err == nil && answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("it answered %s", answer.Status)
	}
	return b, err
}
