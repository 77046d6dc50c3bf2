package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/compose/native"
)

func (a *app) guardCommand() *cobra.Command {
	return &cobra.Command{Use: "guard", Hidden: true, Args: cobra.NoArgs, RunE: func(*cobra.Command, []string) error {
		if err := native.Guard(os.Stdin, os.Stdout); err != nil {
			return exit.EnvironmentError(err)
		}
		return nil
	}}
}
