package probe

import (
	"context"
	"fmt"
	"io"
	"os"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// seedArgument makes mqlab's executable run a SQLite seed and exit. The file and the statement follow.
const seedArgument = "mqlab-sqlite-seed"

func init() {
	if len(os.Args) != 4 || os.Args[1] != seedArgument {
		return
	}
	if err := database(connect.SQLite).seed(context.Background(), scenario.Probe{Target: os.Args[2], Query: os.Args[3]}); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// seedSQLite uses a process inside the sandbox, if there is a sandbox. SQLite cannot open its files from outside.
func seedSQLite(ctx context.Context, p scenario.Probe) error {
	via := passageOf(ctx)
	if via.fence.View() == (confine.View{}) {
		return database(connect.SQLite).seed(ctx, p)
	}
	_, err := via.run(ctx, tracer.Options{Command: []string{"/proc/self/exe", seedArgument, p.Target, p.Query}, Env: os.Environ()}, io.Discard)
	return err
}
