package store

import (
	"context"

	"github.com/redis/go-redis/v9"
)

// markPending sets Row.Pending in a stream.
func (s *redisReader) markPending(ctx context.Context, k *redisKey) error {
	if k.kind != "stream" || k.rows == nil {
		return nil
	}
	groups, err := s.client.XInfoGroups(ctx, k.name).Result()
	if err != nil {
		return err
	}
	pending := map[string]bool{}
	for _, g := range groups {
		if g.Pending == 0 {
			continue
		}
		entries, err := s.client.XPendingExt(ctx, &redis.XPendingExtArgs{Stream: k.name, Group: g.Name, Start: "-", End: "+", Count: g.Pending}).Result()
		if err != nil {
			return err
		}
		for _, e := range entries {
			pending[k.name+" "+e.ID] = true
		}
	}
	for i, row := range k.rows {
		k.rows[i].Pending = pending[row.Key]
	}
	return nil
}
