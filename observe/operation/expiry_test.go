package operation

import (
	"testing"
	"time"
)

func TestExpiry(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"UPDATE jobs SET until = NOW() + INTERVAL '30 seconds'":      30 * time.Second,
		"UPDATE jobs SET until = DATE_ADD(NOW(), INTERVAL 2 MINUTE)": 2 * time.Minute,
		"DELETE FROM jobs WHERE at < now() - interval '1 hour'":      0,
		"SELECT now() + interval '9999999999999 hours'":              0,
		"SELECT now(), 1 ſ": 0, // folds to s
	} {
		if _, got := (Operation{Protocol: PostgreSQL, Text: text}).Expiry(); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
	lock := Operation{Protocol: Redis, Text: "SET", Args: []string{"lock", "me", "NX", "px", "1500"}}
	if key, ttl := lock.Expiry(); key != "lock" || ttl != 1500*time.Millisecond {
		t.Errorf("%s lives for %s", key, ttl)
	}
}
