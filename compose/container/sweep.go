package container

import (
	"context"
	"errors"
	"fmt"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
)

// removeStorage removes the networks and volumes with a label, NAME=VALUE. Their containers must be gone.
func (e *engine) removeStorage(ctx context.Context, label string) error {
	labelled := client.Filters{}.Add("label", label)
	err := e.call(ctx, func(ctx context.Context) error {
		networks, noNetworks := e.cli.NetworkList(ctx, client.NetworkListOptions{Filters: labelled})
		volumes, noVolumes := e.cli.VolumeList(ctx, client.VolumeListOptions{Filters: labelled})
		errs := []error{noNetworks, noVolumes}
		for _, n := range networks.Items {
			if _, err := e.cli.NetworkRemove(ctx, n.ID, client.NetworkRemoveOptions{}); !errdefs.IsNotFound(err) {
				errs = append(errs, err)
			}
		}
		for _, v := range volumes.Items {
			errs = append(errs, e.removeVolume(ctx, v.Name))
		}
		return errors.Join(errs...)
	})
	if err != nil {
		return fmt.Errorf("remove networks and volumes: %w", err)
	}
	return nil
}

// removeVolume deletes a volume. A missing volume is not an error.
func (e *engine) removeVolume(ctx context.Context, name string) error {
	if _, err := e.cli.VolumeRemove(ctx, name, client.VolumeRemoveOptions{}); !errdefs.IsNotFound(err) {
		return err
	}
	return nil
}
