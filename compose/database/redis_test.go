package database

import (
	"context"
	"os/exec"
	"strings"
	"testing"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// keep writes a key.
func keep(ctx context.Context, t *testing.T, at, key string) {
	t.Helper()
	if err := with(at, func(c *redis.Client) error { return c.Set(ctx, key, "1", 0).Err() }); err != nil {
		t.Fatal(err)
	}
}

// A private Redis answers after Open and no longer after Close.
func TestOwnRedis(t *testing.T) {
	for _, from := range []string{"native", "embedded (simulated)"} {
		t.Run(from, func(t *testing.T) {
			if _, err := exec.LookPath("redis-server"); from == "native" && err != nil {
				t.Skip("no Redis is installed: apt-get install redis-server")
			} else if from != "native" {
				t.Setenv("PATH", t.TempDir())
			}
			d, err := Open(t.Context(), "redis", "", "r_")
			if err != nil || d.Origin != from {
				t.Fatalf("opened %+v, %v", d, err)
			}
			keep(t.Context(), t, d.Address, "r_1")
			if err := d.Close(t.Context()); err != nil {
				t.Error(err)
			}
			if err := ping(t.Context(), d.Address); err == nil {
				t.Error("the server still answers")
			}
		})
	}
}

// Close deletes only the run's keys from a shared Redis.
func TestRedisAtAnAddress(t *testing.T) {
	m := miniredis.RunT(t)
	m.RequireAuth("hush")
	at := "redis://:hush@" + m.Addr()
	d, err := Open(t.Context(), "redis", at, "r_")
	if err != nil {
		t.Fatal(err)
	}
	keep(t.Context(), t, d.Address, "r_1")
	keep(t.Context(), t, d.Address, "mine")
	if err := d.Close(t.Context()); err != nil || strings.Join(m.Keys(), " ") != "mine" {
		t.Errorf("leftovers: %q, %v", m.Keys(), err)
	}
	m.Close()
	for _, at := range []string{at, "http://:hush@there", "redis://:hush@[", "redis://:hush@there?db=hush"} {
		if _, err := Open(t.Context(), "redis", at, "r_"); err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v", at, err)
		}
	}
	if _, err := Open(t.Context(), "reddis", "", ""); err == nil {
		t.Error("a reddis was opened")
	}
}
