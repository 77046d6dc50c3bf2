package connect

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestRedisDialsItsUnixSocket(t *testing.T) {
	path := filepath.Join(t.TempDir(), "s")
	_, err := Redis(t.Context(), scenario.Probe{Kind: scenario.ProbeRedis, Target: "redis://localhost/0?socket=" + path})
	if err == nil || !strings.Contains(err.Error(), "dial unix "+path) {
		t.Errorf("the error for a missing socket is %v", err)
	}
}
