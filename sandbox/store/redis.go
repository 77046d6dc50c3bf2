package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// redisReader reads the keys of a Redis database that the program has changed.
type redisReader struct {
	client  *redis.Client
	keys    map[string]*redisKey
	order   []*redisKey
	version string
	crowded error             // why the keys of scripts are not searched
	dormant map[string]uint64 // the sums of the dormant families; see tracked
	scanned bool
	large   bool // at the first scan
}

func openRedis(ctx context.Context, p scenario.Probe) (reader, error) {
	client, err := connect.Redis(ctx, p)
	if err != nil {
		return nil, err
	}
	return &redisReader{client: client, keys: map[string]*redisKey{}}, nil
}

func (s *redisReader) close() { _ = s.client.Close() } // read-only

func (s *redisReader) add(name string) {
	if s.keys[name] == nil {
		s.keys[name] = &redisKey{name: name, family: general(name)}
		s.order, s.version = append(s.order, s.keys[name]), ""
	}
}

// redisCounters matches the lines of INFO of which at least one changes with the data.
var redisCounters = lazy.Regexp(`\n(run_id|rdb_changes_since_last_save|rdb_last_save_time|expired_keys|evicted_keys):\w+`)

func (s *redisReader) read(ctx context.Context, c *changes, thorough bool) (r result, err error) {
	for name := range c.names {
		s.add(name)
	}
	version := strings.Join(redisCounters().FindAllString(s.client.Info(ctx).Val(), -1), "")
	if thorough || version != s.version || !strings.Contains(version, "rdb_changes") {
		if err := s.refresh(ctx, c, thorough); err != nil {
			return r, fmt.Errorf("read the keys: %w", err)
		}
		s.version = version
	}
	all, failed := families{}, map[string]bool{}
	for _, k := range s.order {
		if k.err != nil && !failed[k.family] {
			failed[k.family] = true
			r.fail(k.family, fmt.Errorf("read the key: %w", k.err))
		}
		if k.err == nil || errors.Is(k.err, errIncomplete) {
			_, dormant := s.dormant[k.family]
			all.add(scenario.ProbeRedis, k.family, dormant || k.older > 0, k.rows)
		}
	}
	if r.tables = all.tables(); s.crowded != nil {
		r.fail("the keys that no command names", fmt.Errorf("search the database: %w", s.crowded))
	}
	return r, nil
}

func (s *redisReader) refresh(ctx context.Context, c *changes, thorough bool) error {
	if err := cmp.Or(s.discover(ctx, c, thorough), s.fetch(ctx, c.values)); err != nil {
		return err
	}
	if s.dormant == nil {
		s.chooseDormant(c)
	} else if s.wake() {
		return s.fetch(ctx, c.values)
	}
	return nil
}

// discover finds the keys whose names a script has built. A large database is searched only for the prefixes of the
// named keys, and a very large one only in the first read and in thorough ones.
func (s *redisReader) discover(ctx context.Context, c *changes, thorough bool) error {
	if !c.opaque || s.crowded != nil {
		return nil
	}
	size := s.client.DBSize(ctx).Val()
	if !s.scanned {
		s.large = size > largeTable
	} else if size > 10*largeTable && !thorough {
		return nil
	}
	found, err := s.scan(ctx, c)
	if errors.Is(err, errIncomplete) || redis.HasErrorPrefix(err, "NOPERM") {
		s.crowded = err
		return nil
	}
	for _, name := range found {
		s.add(name)
	}
	s.scanned = s.scanned || err == nil
	return err
}

func (s *redisReader) scan(ctx context.Context, c *changes) (found []string, err error) {
	prefix := func(name string) string { return name[:strings.IndexAny(name+":", ":0123456789")] }
	prefixes := map[string]bool{}
	for name := range c.names {
		prefixes[prefix(name)] = true
	}
	keys := s.client.Scan(ctx, 0, "", 1000).Iterator()
	for name := range keys.Vals(ctx) {
		if s.keys[name] == nil && (!s.large || len(prefixes) == 0 || prefixes[prefix(name)]) {
			if found = append(found, name); s.large && len(found) > largeTable {
				return nil, errIncomplete
			}
		}
	}
	return found, keys.Err()
}

// fetch reads all keys in three pipelines: the types, the sizes of new keys, and the values.
func (s *redisReader) fetch(ctx context.Context, values []string) error {
	steps := []func(*redisKey, asker){(*redisKey).askType, (*redisKey).askSize, func(k *redisKey, ask asker) { k.askValue(ask, values) }}
	for _, step := range steps {
		var answers []func()
		pipe := s.client.Pipeline()
		for _, k := range s.order {
			step(k, func(take func(any), command ...any) {
				reply := pipe.Do(ctx, command...)
				answers = append(answers, func() {
					if err := reply.Err(); err == nil || errors.Is(err, redis.Nil) {
						take(reply.Val())
					} else {
						k.err = err
					}
				})
			})
		}
		if _, err := pipe.Exec(ctx); err != nil && !errors.As(err, new(redis.Error)) {
			return err
		}
		for _, answer := range answers {
			answer()
		}
	}
	return nil
}
