package probe

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
	"github.com/mqlab/mqlab/scenario"
)

// largestSnapshot bounds the size of a database that is copied, in bytes.
const largestSnapshot = 256 << 20

func readSQLite(ctx context.Context, p scenario.Probe) ([]string, error) {
	return onSnapshot(ctx, p, database(connect.SQLite).read)
}

// onSnapshot gives read the database itself only if a copy cannot be made.
func onSnapshot[T any](ctx context.Context, p scenario.Probe, read func(context.Context, scenario.Probe) (T, error)) (none T, _ error) {
	view := viewOf(ctx)
	file := view.Path(p.Target)
	info, err := os.Stat(file)
	if inSandbox := view != (confine.View{}); inSandbox { // without a copy, SQLite would open the user's file
		if errors.Is(err, fs.ErrNotExist) {
			return none, fmt.Errorf("%w: there is no file %s", ErrNothingYet, p.Target)
		}
		return onCopy(ctx, p, file, read)
	}
	if copiable := err == nil && !info.IsDir() && info.Size() <= largestSnapshot; copiable {
		if result, err := onCopy(ctx, p, file, read); !errors.Is(err, sqlitecopy.ErrNoRoom) {
			return result, err
		}
	}
	return read(ctx, p)
}

func onCopy[T any](ctx context.Context, p scenario.Probe, file string, read func(context.Context, scenario.Probe) (T, error)) (none T, _ error) {
	m := sqlitecopy.New(file)
	defer m.Close()
	if err := m.Update(ctx); err != nil {
		return none, err
	}
	p.Target = m.Path()
	return read(ctx, p)
}
