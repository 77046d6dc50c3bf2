package runner

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/scenario"
)

// startServices starts the database servers and the sink that the consumers need.
func (x *execution) startServices(ctx context.Context) {
	x.stores = map[string]Database{}
	x.ev.Record.Databases = map[string]string{}
	for _, name := range x.sc.Databases() {
		d, err := x.Database(ctx, name, scenario.OnDatabase(x.ev.Record.Run))
		if err != nil {
			x.lose(err)
			return
		}
		x.stores[name], x.ev.Record.Databases[name] = d, d.Origin
	}
	if !x.sc.Affects() {
		return
	}
	var err error
	if x.sink, err = openSink(ctx, x.lab, x.ev.Dir(), func() { x.events.post(x.recordSink) }); err != nil {
		x.lose(err)
	}
}

// serviceEnv returns the variables that give a role the services' addresses.
func (x *execution) serviceEnv() []string {
	var env []string
	for _, name := range slices.Sorted(maps.Keys(x.stores)) {
		env = append(env, scenario.EnvDatabase(name)+"="+x.stores[name].Address)
	}
	if x.sink != nil {
		env = append(env, scenario.EnvSink+"="+x.sink.address)
	}
	return env
}

// recordSink records the sink's new log lines.
func (x *execution) recordSink() {
	if x.sink != nil { // nil before opening and after closing
		if err := x.sink.record(x.ev.Line); err != nil {
			x.lose(err)
		}
	}
}

// stopServices stops the services. A database that exited early spoils the run.
func (x *execution) stopServices(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanTimeout)
	defer cancel()
	for name, d := range x.stores {
		if err := d.Close(ctx); err != nil {
			x.ev.Spoil("%s: %v", name, err)
		}
	}
	if x.sink == nil {
		return
	}
	x.failed = errors.Join(x.failed, x.sink.close(x.ev.Line))
	if why := x.sink.idle(); why != "" && !x.ending {
		x.ev.Spoil("%s", why)
	}
	x.sink = nil
}
