package container

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAComposeThatPrintsNoProjectHasNoServices(t *testing.T) {
	tools := t.TempDir()
	if err := os.WriteFile(filepath.Join(tools, "docker-compose"), []byte("#!/bin/sh\necho Usage >&2\n"), 0o777); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", tools)
	if found := new(Images).At(t.Context(), "localhost:27017"); found != nil {
		t.Errorf("found %v", found)
	}
}
