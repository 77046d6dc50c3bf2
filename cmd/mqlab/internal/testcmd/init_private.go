package testcmd

import (
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// referToSecrets puts a variable in the place of each secret in the flags, because the configuration
// file gets committed. The error names a variable that is not set yet.
func (f *testFlags) referToSecrets() error {
	written := f.lab()
	written.Scenario.Test.Producer = &scenario.SampleProducer{Command: []string{f.messagesFrom}}
	l := filterOf(written).Refer(written, os.Environ())
	sc, t := &l.Scenario, l.Scenario.Test
	f.command, f.env, f.events, f.servers, f.headers = t.Command, t.Env, t.Events, t.Servers, sc.Headers
	f.probes, f.invariants, f.ignore = append([]string{t.Probe}, t.MoreProbes...), t.Invariants, t.Ignore
	f.request, f.setup, f.seed, f.send, f.key = t.Request, t.Setup, sc.Seed, sc.Send, sc.Key
	f.next, f.copies, f.messagesFrom = t.Next, t.Copies, t.Producer.Command[0]
	if !sc.Base64 {
		f.message = sc.Message
	}
	_, err := l.Expanded(os.LookupEnv)
	return err
}

// lastingBrokers returns the values of --broker that suit every machine. A saved simulated broker would
// keep a pipeline from using a real broker, and an address may have a password.
func (f *testFlags) lastingBrokers() (kept []string) {
	for _, choice := range f.broker {
		provider := choice[strings.IndexByte(choice, '=')+1:]
		passing := provider == "simulated" || provider == "embedded" || strings.Contains(choice, "@")
		if !passing {
			kept = append(kept, choice)
		}
	}
	rest := testFlags{broker: kept}
	if f.names(f.driver) && !rest.names(f.driver) {
		kept = slices.Insert(kept, 0, f.driver.Name()+"=auto")
	}
	return kept
}
