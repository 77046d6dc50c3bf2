package sandbox

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/files"
)

// Parts describes what this machine offers a sandbox, as pairs of a part and its state.
func Parts(ctx context.Context) (parts [][2]string) {
	if err := launch.Traceable(); err != nil {
		return [][2]string{{"all", fmt.Sprintf("only with --compose or --image: %v", err)}}
	}
	for _, kind := range database.Kinds() {
		var found []string
		for _, i := range database.Installed(ctx, kind) {
			found = append(found, fmt.Sprintf("%s (%s)", i.Version, i.Program))
		}
		missing := "missing; run " + database.InstallCommand(kind, database.Version{})
		parts = append(parts, [2]string{string(kind), cmp.Or(strings.Join(found, ", "), missing)})
	}
	return append(parts, [2]string{"files", describeFiles(files.CheckOverlay(ctx))})
}

func describeFiles(noOverlay error) string {
	if noOverlay == nil {
		return "an overlay takes all writes"
	}
	text := fmt.Sprintf("a copy of the working folder; no overlay (%v)", noOverlay)
	if restricted, _ := os.ReadFile("/proc/sys/kernel/apparmor_restrict_unprivileged_userns"); os.Geteuid() != 0 && string(restricted) == "1\n" {
		text += "; to allow one, run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0"
	}
	return text
}
