package probe

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/mqlab/mqlab/internal/confine"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/internal/store/sqlitecopy"
)

// largestSnapshot bounds the size of a database that is copied, in bytes.
const largestSnapshot = 256 << 20

func readSQLite(ctx context.Context, p labs.Probe) ([]string, error) {
	return onSnapshot(ctx, p, database(connect.SQLite).read)
}

// onSnapshot gives read the database itself only if a copy cannot be made.
func onSnapshot[T any](ctx context.Context, p labs.Probe, read func(context.Context, labs.Probe) (T, error)) (none T, _ error) {
	view := viewOf(ctx)
	inSandbox := view != confine.View{} // SQLite would open the user's file
	switch info, err := os.Stat(view.Path(p.Target)); {
	case inSandbox && errors.Is(err, fs.ErrNotExist):
		return none, fmt.Errorf("%w: there is no file %s", ErrNothingYet, p.Target)
	case inSandbox:
	case err != nil, info.IsDir(), info.Size() > largestSnapshot:
		return read(ctx, p)
	}
	m := sqlitecopy.New(view.Path(p.Target))
	defer m.Close()
	if err := m.Update(ctx); err == nil {
		p.Target = m.Path()
	} else if inSandbox || !errors.Is(err, sqlitecopy.ErrNoRoom) {
		return none, err
	}
	return read(ctx, p)
}
