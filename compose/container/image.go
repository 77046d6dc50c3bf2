package container

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/compose"
)

// hostOf returns the registry in an image reference, or "" for the default registry.
func hostOf(ref string) string {
	host, _, ok := strings.Cut(ref, "/")
	isHost := strings.ContainsAny(host, ".:") || host == "localhost"
	if ok && isHost {
		return host
	}
	return ""
}

// prefixed prepends the user's mirror prefix to an image from the default registry.
func (e *engine) prefixed(ref string) string {
	elsewhere := strings.HasPrefix(ref, "mqlab-local/") || hostOf(ref) != ""
	if e.prefix == "" || elsewhere {
		return ref
	}
	return strings.TrimSuffix(e.prefix, "/") + "/" + ref
}

// image pulls an image if necessary and returns its repository digest, or its ID if the image
// was built locally.
func (e *engine) image(ctx context.Context, o *compose.Opener, override, ref string) (string, error) {
	found, err := e.inspectImage(ctx, ref)
	if errdefs.IsNotFound(err) {
		if err := e.pull(ctx, o, ref); err != nil {
			return "", fmt.Errorf("pull the image %s: %w%s", ref, err, pullHelp(err, ref, override))
		}
		found, err = e.inspectImage(ctx, ref)
	}
	if err != nil {
		return "", fmt.Errorf("inspect the image %s: %w", ref, err)
	}
	if len(found.RepoDigests) > 0 {
		return found.RepoDigests[0], nil
	}
	return found.ID, nil
}

func (e *engine) inspectImage(ctx context.Context, ref string) (found client.ImageInspectResult, err error) {
	err = e.call(ctx, func(ctx context.Context) error {
		found, err = e.cli.ImageInspect(ctx, ref)
		return err
	})
	return found, err
}

// pullHelp returns a hint for a failed pull. override is the variable that selects another
// image.
func pullHelp(err error, ref, override string) string {
	login := ""
	switch {
	case errors.Is(err, errInterrupted):
		return ""
	case full(err):
		return spaceHelp
	case strings.Contains(err.Error(), "no basic auth credentials") || strings.Contains(err.Error(), "unauthorized"):
		login = strings.TrimSpace("docker login "+hostOf(ref)) + "; "
	}
	return fmt.Sprintf(" (%swithout a registry: scripts/images.sh builds an image, %s selects the image; or --broker native)", login, override)
}
