package role

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/role/store"
	"github.com/mqlab/mqlab/labs"
)

// openStore opens a store of the scenario by its name. One that must be there is not made.
func (r *role) openStore(ctx context.Context, name string, there bool) (*store.Store, error) {
	if r.lab.Scenario.Database == labs.Postgres {
		return store.OpenPostgres(ctx, r.o.Databases[labs.Postgres], labs.OnDatabase(r.o.Run)+name, r.lab.Name, there)
	}
	path := filepath.Join(r.o.Store, name+".db")
	if _, err := os.Stat(path); there && err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	return store.OpenFile(ctx, path, r.lab.Name)
}

// openMarkers opens those of the run.
func (r *role) openMarkers(ctx context.Context, ttl time.Duration) (*store.Markers, error) {
	return store.OpenMarkers(ctx, r.o.Databases[labs.Redis], labs.OnDatabase(r.o.Run), ttl)
}
