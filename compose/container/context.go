package container

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/mqlab/mqlab/internal/textfile"
)

// findEngine connects to the engine that DOCKER_HOST or the settings of testcontainers name. Without
// either, it tries the current Docker context, and then the default sockets.
func findEngine(ctx context.Context) (*client.Client, error) {
	host, cfg := os.Getenv(envEngine), testcontainers.ReadConfig().Config
	dir := cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(os.Getenv("HOME"), ".docker"))
	var docker struct{ CurrentContext string }
	_ = readJSON(filepath.Join(dir, "config.json"), &docker) // docker too goes on without this file
	name := cmp.Or(os.Getenv("DOCKER_CONTEXT"), docker.CurrentContext, "default")
	if name == "default" || cmp.Or(host, cfg.TestcontainersHost, cfg.Host) != "" {
		return connectEngine(ctx, host)
	}
	cli, err := connectContext(ctx, dir, name)
	if err == nil {
		// testcontainers opens connections of its own, and knows no Docker contexts.
		return cli, os.Setenv(envEngine, cli.DaemonHost())
	}
	if cli, other := connectEngine(ctx, ""); other == nil {
		return cli, nil
	}
	return nil, fmt.Errorf("use the Docker context %q: %w", name, err)
}

// connectContext connects to the engine of a Docker context, if that engine is on this machine.
func connectContext(ctx context.Context, dir, name string) (*client.Client, error) {
	var meta struct {
		Endpoints struct{ Docker struct{ Host string } }
	}
	err := readJSON(fmt.Sprintf("%s/contexts/meta/%x/meta.json", dir, sha256.Sum256([]byte(name))), &meta)
	if err = cmp.Or(err, local(meta.Endpoints.Docker.Host)); err != nil {
		return nil, err
	}
	return connectEngine(ctx, meta.Endpoints.Docker.Host)
}

func readJSON(path string, into any) error {
	text, err := textfile.ReadBytes(path, textfile.Small)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
