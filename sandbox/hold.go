package sandbox

import (
	"context"

	"github.com/mqlab/mqlab/sandbox/store/connect"
)

// HoldRows locks all rows of some SQL tables that Changes has listed, as a slow transaction would, while it calls a function.
func (s *Sandbox) HoldRows(ctx context.Context, server, database string, tables []string, during func() error) error {
	return s.network.Server(server).HoldRows(connect.Through(ctx, nil), database, tables, during)
}
