package testcmd

import (
	"fmt"
	"os"
	"slices"

	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/labs/source"
)

// warnUntraced says before a test that this machine cannot give SAFE, and names the cure.
func (a *Tester) warnUntraced(f *testFlags) {
	if err := tracer.Check(); err != nil {
		a.Say("%s", untracedWarning(err, f.file, filterOf(f.lab()).HideArguments(os.Args[1:]), len(f.command)))
	}
}

// untracedWarning is the text of warnUntraced. file is the configuration file, or "". Without such
// a file, the last words of args are the program's command.
func untracedWarning(why error, file string, args []string, words int) string {
	text := fmt.Sprintf("mqlab cannot see the program's writes here, so the best verdict is INCONCLUSIVE: %v.\n"+
		"A test in a container can be SAFE", why)
	if file != "" {
		return text + ": in " + file + ", replace command with compose: SERVICE or image: IMAGE."
	}
	flags := slices.Clone(args[:max(0, len(args)-words)])
	if len(flags) > 0 && flags[len(flags)-1] == "--" {
		flags = flags[:len(flags)-1]
	}
	return fmt.Sprintf("%s. Give the probe the paths and hosts that the container sees, and run either command:\n"+
		"  mqlab %s --compose SERVICE\n  mqlab %[2]s --image IMAGE -- %s",
		text, source.Shell(flags...), source.Shell(args[max(0, len(args)-words):]...))
}
