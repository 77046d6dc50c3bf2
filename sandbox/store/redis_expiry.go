package store

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

// ExpiryColumn holds the time at which a key expires.
const ExpiryColumn = "expiry"

const unknownExpiry = "set"

// HasUnknownExpiry reports whether a key expires at a time that its server has not told.
func HasUnknownExpiry(t Table) bool {
	return slices.ContainsFunc(t.Rows, func(r Row) bool { return r.Expires && r.Values[ExpiryColumn] == unknownExpiry })
}

// addExpiries makes the expiry of each key a part of its content.
func (s *redisReader) addExpiries(ctx context.Context) error {
	pipe, replies := s.client.Pipeline(), map[*redisKey]*redis.Cmd{}
	for _, k := range s.order {
		if k.expires && k.rows != nil {
			replies[k] = pipe.Do(ctx, "PEXPIRETIME", k.name)
		}
	}
	if _, err := pipe.Exec(ctx); err != nil && !errors.As(err, new(redis.Error)) {
		return err
	}
	for k, reply := range replies {
		var until time.Time
		if milliseconds, _ := reply.Int64(); milliseconds > 0 { // Redis 6 does not know the command
			until = time.UnixMilli(milliseconds).UTC()
		}
		k.addExpiry(until)
	}
	return nil
}

// addExpiry gives a collection a further row, so that a new expiry does not change all its elements.
func (k *redisKey) addExpiry(until time.Time) {
	if isCollection := k.rows[0].Key != k.name; isCollection {
		k.rows = append(k.rows, Row{Key: k.name, Values: map[string]string{"key": k.name}, Expires: true})
	}
	values := k.rows[len(k.rows)-1].Values
	if own, taken := values[ExpiryColumn]; taken {
		values["value."+ExpiryColumn] = own
	}
	values[ExpiryColumn] = unknownExpiry
	if !until.IsZero() {
		values[ExpiryColumn] = until.Format("2006-01-02T15:04:05.000Z")
	}
	for i := range k.rows {
		k.rows[i].Until = until
	}
}
