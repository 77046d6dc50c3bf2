package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// Markers are dedupe markers stored as expiring Redis keys.
type Markers struct {
	c      *redis.Client
	prefix string // starts every key
	ttl    time.Duration
}

// OpenMarkers connects to Redis and uses prefix for all keys. Client retries are disabled: a
// SET NX repeated after a lost reply would find its own marker, and the consumer would skip
// the work.
func OpenMarkers(ctx context.Context, at, prefix string, ttl time.Duration) (*Markers, error) {
	if at == "" {
		return nil, fmt.Errorf("the markers are in Redis: set %s to its address", scenario.EnvDatabase(scenario.Redis))
	}
	o, err := redis.ParseURL(at)
	if err != nil {
		return nil, fmt.Errorf("%s must be redis://[USER:PASSWORD@]HOST:PORT", scenario.EnvDatabase(scenario.Redis)) // err would reveal the password
	}
	o.MaxRetries, o.DialerRetries = -1, 1
	m := &Markers{redis.NewClient(o), prefix, ttl}
	if err := m.c.Ping(ctx).Err(); err != nil {
		return nil, errors.Join(fmt.Errorf("%w: ping Redis: %w", designs.ErrDatabaseLost, err), m.Close())
	}
	return m, nil
}

// Close closes the connection. A nil receiver is allowed.
func (m *Markers) Close() error {
	if m == nil {
		return nil
	}
	return m.c.Close()
}

// Set writes a marker and reports whether it is new.
func (m *Markers) Set(ctx context.Context, key string) (bool, error) {
	err := m.c.SetArgs(ctx, m.prefix+key, now(), redis.SetArgs{Mode: "NX", TTL: m.ttl}).Err()
	if errors.Is(err, redis.Nil) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("%w: set the marker %s: %w", designs.ErrDatabaseLost, key, err)
	}
	return true, nil
}

// Delete removes a marker.
func (m *Markers) Delete(ctx context.Context, key string) error {
	if err := m.c.Del(ctx, m.prefix+key).Err(); err != nil {
		return fmt.Errorf("%w: delete the marker %s: %w", designs.ErrDatabaseLost, key, err)
	}
	return nil
}

// Each calls visit with the key and the time to live of every marker.
func (m *Markers) Each(ctx context.Context, visit func(key string, ttl time.Duration)) error {
	keys := m.c.Scan(ctx, 0, m.prefix+"*", 0).Iterator()
	for key := range keys.Vals(ctx) {
		ttl, err := m.c.TTL(ctx, key).Result()
		if err != nil {
			return fmt.Errorf("read a marker's time to live: %w", err)
		}
		visit(strings.TrimPrefix(key, m.prefix), ttl)
	}
	if err := keys.Err(); err != nil {
		return fmt.Errorf("read the markers in Redis: %w", err)
	}
	return nil
}
