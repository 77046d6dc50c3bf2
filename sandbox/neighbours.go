package sandbox

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
)

// MeetNeighbours returns the other containers that have a database, which the sandbox copies. Any other keeps its data
// from fault to fault, and becomes one of t.Neighbours, unless a mock takes its place.
func MeetNeighbours(ctx context.Context, t *scenario.Test) (copied []project.Service, _ error) {
	in := project.InsideOf(ctx)
	if in == nil {
		return nil, nil
	}
	for _, address := range t.Reach {
		if host, _, err := net.SplitHostPort(address); err == nil && !in.Knows(ctx, host) {
			return nil, fmt.Errorf("--reach %s: the containers' network has no way out; use a mock, or add the server to the service's depends_on", address)
		}
	}
	for _, s := range in.Neighbours {
		root, err := in.Root(ctx, s)
		isMocked := func(text string) bool {
			m, _ := mock.Parse(text) // the launcher reports an error
			return m.Host == s.Name
		}
		switch {
		case err != nil:
			return nil, err
		case database.HasServer(root):
			copied = append(copied, s)
		case in.Runs(ctx, s) && !slices.ContainsFunc(t.Mocks, isMocked):
			t.Neighbours = append(t.Neighbours, s.Name)
		}
	}
	return copied, nil
}
