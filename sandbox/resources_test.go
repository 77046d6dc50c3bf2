package sandbox

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLimitsOfAControlGroup(t *testing.T) {
	group := t.TempDir()
	write := func(file, text string) {
		if err := os.WriteFile(filepath.Join(group, file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("memory.events", "max 7\noom 2\noom_kill 2\n")
	earlier := limitsOf(group)
	write("memory.events", "max 9\noom 2\noom_kill 2\n")
	if err := limitsOf(group).since(earlier); err != nil {
		t.Errorf("earlier kills count: %v", err)
	}
	write("pids.events", "max 1\n")
	if err := limitsOf(group).since(earlier); err == nil || !strings.Contains(err.Error(), "new process") {
		t.Errorf("a refused process gives %v", err)
	}
	write("memory.events", "max 9\noom 3\noom_kill 3\n")
	if err := limitsOf(group).since(earlier); err == nil || !strings.Contains(err.Error(), "lack of memory") {
		t.Errorf("a kill gives %v", err)
	}
}
