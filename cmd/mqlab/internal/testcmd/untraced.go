package testcmd

import (
	"fmt"
	"os"
	"strings"

	"github.com/mqlab/mqlab/gate/tracer"
)

// warnUntraced says before a test that this machine cannot give SAFE, and names the cure.
func (a *Tester) warnUntraced(f *testFlags) {
	if err := tracer.Check(); err != nil {
		args, ok := filterOf(f.lab()).ForShell(os.Args[1:], os.Environ())
		if !ok {
			args = nil
		}
		a.Say("%s", untracedWarning(err, f.file, args, len(f.command)))
	}
}

// untracedWarning is the text of warnUntraced. file is the configuration file, or "". Without such
// a file, the last words of args are the program's command. args are quoted, or nil if they would show a secret.
func untracedWarning(why error, file string, args []string, words int) string {
	text := fmt.Sprintf("mqlab cannot see the program's writes here, so the best verdict is INCONCLUSIVE: %v.\n"+
		"A test in a container can be SAFE", why)
	if file != "" {
		return text + ": in " + file + ", replace command with compose: SERVICE or image: IMAGE."
	}
	text += ". Give the probe the paths and hosts that the container sees, and "
	if args == nil {
		return text + "add --image IMAGE, or replace the program's command with --compose SERVICE."
	}
	flags := args[:max(0, len(args)-words)]
	if len(flags) > 0 && flags[len(flags)-1] == "--" {
		flags = flags[:len(flags)-1]
	}
	return fmt.Sprintf("%srun either command:\n  mqlab %s --compose SERVICE\n  mqlab %[2]s --image IMAGE -- %s",
		text, strings.Join(flags, " "), strings.Join(args[max(0, len(args)-words):], " "))
}
