package main

import (
	"bytes"
	"context"
	"os"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/interactive"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/compose/database"
	"github.com/mqlab/mqlab/compose/native"
	"github.com/mqlab/mqlab/labs/runner"
	"github.com/mqlab/mqlab/labs/scheduler"
	"github.com/mqlab/mqlab/scenario"
)

// newPool returns the brokers for the runs of a command. With showSteps, a run prints its steps and
// can ask the user.
func (a *app) newPool(o *compose.Opener, choices []compose.Choice, f runFlags, showSteps bool) *scheduler.Pool {
	p := &scheduler.Pool{Opener: o, Choices: choices, Warn: a.Mention}
	p.NewRunner = func(product string, broker brokers.Control) *runner.Runner {
		known, _ := products.Of(product)
		r := &runner.Runner{
			Driver: known.Driver, Control: broker, Program: o.Program, Env: roleEnv(), Root: f.runs, State: o.State,
			Kept: f.keep, Database: openDatabase, NoDatabase: noDatabase, Timeout: f.timeout,
			Version: version, Client: clientVersion(known.Client),
		}
		if showSteps {
			prompt := interactive.Prompt{Program: o.Program, Note: a.Say}
			if at := broker.Origin(); known.Compose.Page != nil && !at.Simulated() {
				prompt.Page = known.Compose.Page(at.Address)
			}
			r.Watch, r.Hand = a.watch, prompt.Ask
		}
		return r
	}
	if f.keep {
		p.Kept = func(product string, k *compose.Kept) {
			a.Say("%s is still running: %s (stop it with mqlab broker down %[1]s)\n%[3]s", product, k.Shown(), endpoints(o, k))
		}
	}
	return p
}

// openDatabase connects to the database named in the environment, or starts a database for the run.
func openDatabase(ctx context.Context, name, prefix string) (runner.Database, error) {
	d, err := database.Open(ctx, name, os.Getenv(scenario.EnvDatabase(name)), prefix)
	return runner.Database(d), err
}

func noDatabase(name string) string {
	if os.Getenv(scenario.EnvDatabase(name)) != "" {
		return ""
	}
	if why := database.Missing(name); why != "" {
		return why + ", and " + scenario.EnvDatabase(name) + " is not set"
	}
	return ""
}

// roleEnv returns mqlab's environment without the variables that select a broker.
func roleEnv() []string {
	var env []string
	for _, kv := range os.Environ() {
		if name, _, _ := bytes.Cut([]byte(kv), []byte("=")); string(name) != compose.EnvChoice && string(name) != scenario.EnvBroker {
			env = append(env, kv)
		}
	}
	return env
}

// brought returns the description that package compose needs to start the product.
func brought(name string) compose.Product {
	p, _ := products.Named(name)
	return p.Compose
}

// providers returns the ways to obtain a broker, by name.
func providers() map[string]compose.Provider {
	return map[string]compose.Provider{compose.Container: &container.Provider{}, compose.Native: native.Provider{}, compose.Embedded: native.StandIns{}}
}
