package database

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"syscall"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/internal/dbserver"
)

// openRedis uses the server at the address. Without an address, openRedis starts redis-server
// if installed, or else a simulated Redis.
func openRedis(ctx context.Context, at, prefix string) (Database, error) {
	if at != "" {
		return Database{at, "a URL", func(ctx context.Context) error { return deleteKeys(ctx, at, prefix) }}, ping(ctx, at)
	}
	program, err := exec.LookPath("redis-server")
	if err != nil {
		return fakeRedis()
	}
	port, err := freePort()
	if err != nil {
		return Database{}, err
	}
	at = "redis://127.0.0.1:" + port
	words := dbserver.Redis(program, os.TempDir(), "--bind", "127.0.0.1", "--port", port)
	c := exec.Command(words[0], words[1:]...) //nolint:noctx // the server exits with the run
	s, err := serve(ctx, c, func(ctx context.Context) error {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", "127.0.0.1:"+port)
		if err != nil {
			return err // the Redis client would try five times and log to stderr
		}
		return errors.Join(conn.Close(), ping(ctx, at))
	})
	if err != nil {
		return Database{}, err
	}
	return Database{at, "native", func(context.Context) error { return s.end(syscall.SIGTERM) }}, nil
}

// fakeRedis starts an in-process Redis. Its clock does not advance, so keys never expire.
func fakeRedis() (Database, error) {
	m := miniredis.NewMiniRedis()
	if err := m.StartAddr("127.0.0.1:0"); err != nil {
		return Database{}, err
	}
	return Database{"redis://" + m.Addr(), "embedded (simulated)", func(context.Context) error {
		m.Close()
		return nil
	}}, nil
}

func ping(ctx context.Context, at string) error {
	return with(at, func(c *redis.Client) error { return c.Ping(ctx).Err() })
}

// deleteKeys deletes the run's keys.
func deleteKeys(ctx context.Context, at, prefix string) error {
	return with(at, func(c *redis.Client) error {
		keys := c.Scan(ctx, 0, prefix+"*", 0).Iterator()
		var errs []error
		for key := range keys.Vals(ctx) {
			errs = append(errs, c.Del(ctx, key).Err())
		}
		if err := errors.Join(append(errs, keys.Err())...); err != nil {
			return fmt.Errorf("remove the run's keys from Redis: %w", err)
		}
		return nil
	})
}

func with(at string, f func(*redis.Client) error) error {
	o, err := redis.ParseURL(at)
	if err != nil {
		return errors.New("the address must have the form redis://[USER:PASSWORD@]HOST:PORT") // err would repeat the password
	}
	c := redis.NewClient(o)
	return errors.Join(f(c), c.Close())
}
