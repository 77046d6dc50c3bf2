package network

import (
	"net/url"
	"strings"

	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/scenario"
)

// owner is the database.Owner of all servers.
type owner struct{ *Network }

// Start confines a server, because a copy may have a foreign table, or a function that writes a file.
func (o owner) Start(command string, view confine.View, env []string, dormant func(name, title string) bool) (*launch.Child, error) {
	dir := view.Dir
	rules := &confine.Rules{
		View:     view,
		MayWrite: func(path string) bool { return confine.Within(path, dir) || files.Passing(path) },
		MaySend: func(address string) bool {
			if address != "" && !isSocket(address) && !strings.HasSuffix(address, ":53") {
				o.Note("refused", address+" for a private server, which can reach nothing")
			}
			return confine.Within(address, dir)
		},
	}
	return launch.SpawnTraced(command, tracer.Options{Env: env, Clock: o.Clock(), Dormant: dormant, Rules: rules}, func() {})
}

func (o owner) Filled(kind scenario.ProbeKind, content string) { o.Note(string(kind), content) }

func (o owner) LoggingIn(address *url.URL) { o.Login(address) }

func (o owner) Preparing() func(error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.preparing++
	return func(err error) {
		if err != nil && o.ctx.Err() == nil {
			o.Fail(err)
		}
		o.mu.Lock()
		defer o.mu.Unlock()
		o.preparing--
		o.prepared.Broadcast()
	}
}

// Busy is the function of confine.Rules.
func (n *Network) Busy() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.preparing > 0
}

// Setbacks implements launch.Sandbox. Each preparation ends with the network's context.
func (n *Network) Setbacks() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	for n.preparing > 0 {
		n.prepared.Wait()
	}
	return int(n.setbacks.Load())
}
