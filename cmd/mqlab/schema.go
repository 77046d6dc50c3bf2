package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

func (a *app) schemaCommand() *cobra.Command {
	of := []string{"scenario", "expected", "run", "replay", "report", "tests"}
	return &cobra.Command{Use: "schema scenario|expected|run|replay|report|tests [PRODUCT]", Short: "print the JSON Schema of a file format",
		Long:      "schema prints the JSON Schema of a file format; tests is the format of mqlab.yaml.\nThe scenario schema includes the keys of all brokers, or only those of PRODUCT.\n`scenario any` and `expected any` describe the shared files in labs/any and expected/any.",
		Example:   "  mqlab schema scenario kafka > scenario.schema.json\n  mqlab schema report",
		ValidArgs: of, Args: cobra.RangeArgs(1, 2), RunE: func(_ *cobra.Command, args []string) error {
			if !slices.Contains(of, args[0]) {
				return exit.Usagef("unknown schema %q%s", args[0], source.Nearest(args[0], of))
			}
			b, err := schemaOf(args[0], strings.Join(args[1:], ""))
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(a.Out, string(b))
			return err
		}}
}

// schemaOf returns the schema of a file format. product is a broker, scenario.Any or empty.
func schemaOf(format, product string) (b []byte, err error) {
	p, known := products.Named(product)
	general := product == "" || product == scenario.Any
	switch {
	case format == "scenario" && general:
		b, err = scenario.Schema(products.Drivers()...)
	case format == "scenario" && known:
		b, err = scenario.Schema(p.Driver)
	case format == "scenario":
		return nil, exit.Usagef("no broker is named %q%s", product, source.Nearest(product, products.Registry().Names()))
	case format == "expected" && general:
		b, err = assert.Schema()
	case product != "":
		return nil, exit.Usagef("only the scenario schema takes a PRODUCT")
	case format == "tests":
		b, err = testcmd.ConfigSchema()
	case format == "report":
		b, err = report.Schema()
	default:
		b, err = evidence.Schema(format)
	}
	if err == nil && product == scenario.Any {
		b, err = scenario.SharedSchema(b, products.Registry().Names())
	}
	if err != nil {
		return nil, exit.EnvironmentError(err)
	}
	return b, nil
}
