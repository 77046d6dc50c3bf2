package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// fact is an entry in the description of a run. Code is the user's text, and Text is mqlab's.
type fact struct{ Name, Code, Text string }

// designs returns the designs and programs of a lab's consumers.
func designs(sc *scenario.Scenario) (all []fact) {
	for _, s := range sc.Steps {
		name := sc.ConsumerOf(s).Design
		f := fact{"Consumer's design", name, scenario.Designs()[name].Promise}
		if s.Command != nil {
			f = fact{Name: "Program", Code: source.Shell(s.Command...)}
		}
		if s.Consumes() && !slices.Contains(all, f) {
			all = append(all, f)
		}
	}
	return all
}

// producers returns the designs of a lab's producers, except for the plain default.
func producers(sc *scenario.Scenario) (all []fact) {
	for _, s := range sc.Steps {
		name := sc.ProducerOf(s).Design
		f := fact{"Producer's design", name, scenario.Producers()[name].Promise}
		if s.RoleName() == scenario.RoleProducer && name != scenario.DefaultProducer && !slices.Contains(all, f) {
			all = append(all, f)
		}
	}
	return all
}

// settings returns the facts that the user of `mqlab test` has chosen.
func settings(sc *scenario.Scenario) []fact {
	if sc.Test == nil {
		return nil
	}
	message := "{n} is a new number in each message"
	if sc.Base64 {
		message = "binary, shown in Base64"
	}
	var sampled string
	if sc.Sampled() {
		sampled = fmt.Sprint(len(sc.Test.Samples))
	}
	all := []fact{
		{"Program", source.Shell(sc.Test.Subject()...), ""},
		{"Environment", source.Shell(sc.Test.Env...), ""},
		{capital(sc.Destination.Kind()), sc.Destination.Name(), ""},
		{"Group", cmp.Or(sc.Consumer.Settings["group"], sc.Consumer.Settings["subscription"]), ""},
		{"Request", sc.Request(), retries(sc.Test)},
		{"Message", sc.Message, message},
		{"Samples", sampled, "are sent as they were recorded"},
		{"Route", source.Shell(sc.Test.Flags()...), ""},
		{"Sender", sc.Send, message},
		{"Key", sc.Key, ""},
		{"Headers", source.Shell(sc.Headers...), ""},
		{"Seed", sc.Seed, "runs before each message is sent"},
	}
	for _, probe := range append([]string{sc.Test.Probe}, sc.Test.MoreProbes...) {
		text := "lists the finished work; each message must appear exactly once"
		if probe == string(scenario.ProbeState) {
			text = "all stores must look as they would without the fault"
		}
		all = append(all, fact{Name: "Probe", Code: probe, Text: text})
	}
	for _, probe := range sc.Test.Invariants {
		all = append(all, fact{Name: "Invariant", Code: probe, Text: "must return no row at rest"})
	}
	for _, place := range sc.Test.Ignore {
		all = append(all, fact{Name: "Ignored", Code: place, Text: "may differ after a fault"})
	}
	for _, probe := range sc.Test.Events {
		all = append(all, fact{Name: "Events", Code: probe, Text: "lists the events; each message must appear at least once"})
	}
	for _, mock := range sc.Test.Mocks {
		all = append(all, fact{Name: "Mock", Code: mock, Text: "mqlab has stood in for this service"})
	}
	for _, server := range sc.Test.Servers {
		all = append(all, fact{Name: "Server", Code: server})
	}
	all = append(all, fact{Name: "Set-up", Code: sc.Test.Setup})
	return slices.DeleteFunc(all, func(f fact) bool { return f.Code == "" })
}

func retries(t *scenario.Test) string {
	if t.Retry {
		return "the caller repeats a request until it succeeds"
	}
	return "the caller does not repeat a failed request"
}

// circumstances returns the broker, the date and the versions.
func circumstances(r Run) []fact {
	rec := r.Evidence.Record
	if rec == nil {
		return []fact{{Name: "Broker", Text: r.Lab.Product + "; another program wrote the logs"}}
	}
	date := fact{Name: "Date", Text: rec.Started.UTC().Format("2 January 2006, 15:04 UTC")}
	if rec.Product == brokers.NoProduct {
		return []fact{date, {Name: "Version", Text: "mqlab " + rec.Version}}
	}
	broker := strings.Join(strings.Fields(rec.Product+" "+rec.Broker.Version+" "+rec.Broker.Image), " ") + ", a real broker"
	if rec.Broker.Simulated() {
		broker = rec.Product + ", simulated by mqlab"
	}
	for _, database := range r.Report.StandIns {
		broker += "; " + database + " is simulated"
	}
	return []fact{
		{Name: "Broker", Text: broker},
		date,
		{Name: "Versions", Text: "mqlab " + rec.Version + "; mqlab's own client: " + rec.Client},
	}
}
