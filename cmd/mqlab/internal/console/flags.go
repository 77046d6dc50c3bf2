package console

import (
	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/compose"
)

// ShardHelp describes --shard.
const ShardHelp = "run only part `I/N` of the selection, such as 1/4; mqlab merge joins the JSON reports"

// CompleteProviders completes the values of --broker.
func CompleteProviders(c *cobra.Command) {
	words := []string{compose.Auto, compose.Real, compose.Container, compose.Native, "simulated"}
	c.RegisterFlagCompletionFunc("broker", cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)) //nolint:errcheck // the flag exists
}
