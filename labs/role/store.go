package role

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// openStore opens the named store. A missing store is created unless mustExist is set.
func (r *role) openStore(ctx context.Context, name string, mustExist bool) (*store.Store, error) {
	if r.lab.Scenario.Database == scenario.Postgres {
		return store.OpenPostgres(ctx, r.o.Databases[scenario.Postgres], scenario.OnDatabase(r.o.Run)+name, r.lab.Name, mustExist)
	}
	path := filepath.Join(r.o.Store, name+".db")
	if _, err := os.Stat(path); mustExist && err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	return store.OpenFile(ctx, path, r.lab.Name)
}

// openMarkers opens the run's markers in Redis.
func (r *role) openMarkers(ctx context.Context, ttl time.Duration) (*store.Markers, error) {
	return store.OpenMarkers(ctx, r.o.Databases[scenario.Redis], scenario.OnDatabase(r.o.Run), ttl)
}
