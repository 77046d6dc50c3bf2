package testcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagGroups lists the flags of test by purpose. Most tests need only the first group.
func flagGroups() []struct{ title, names string } {
	return []struct{ title, names string }{
		{"Essential flags", "message sample sandbox queue topic request probe broker"},
		{"Messages and requests", "next send key header exchange routing-key tag replace seed retry group create partitions"},
		{"The program and its servers", "env server copy setup mock reach compose compose-file image login"},
		{"What to check", "invariant event ordered idempotency-key ignore ignore-events"},
		{"Your deployment", "instances stop stop-signal stop-grace"},
		{"Which faults run", "dry all fail-writes only skip fail-fast budget split"},
		{"Which failures count", "strict allow accept"},
		{"Time", "parallel timeout wait settle outage real-time disposable"},
		{"Output", "verbose report json junit sarif code no-lines runs"},
		{"Saved tests", "config name shard"},
	}
}

// groupFlags makes the help of a command list its flags by purpose.
func groupFlags(c *cobra.Command) {
	const width = 100
	var text strings.Builder
	for _, group := range flagGroups() {
		flags := new(pflag.FlagSet) // keeps the order
		for name := range strings.FieldsSeq(group.names) {
			flags.AddFlag(c.Flags().Lookup(name))
		}
		text.WriteString("\n" + group.title + ":\n" + flags.FlagUsagesWrapped(width))
	}
	c.SetUsageTemplate("Usage:\n  {{.UseLine}}\n\nExamples:\n{{.Example}}\n{{" + strconv.Quote(text.String()) + "}}")
}
