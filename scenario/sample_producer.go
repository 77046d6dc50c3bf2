package scenario

import (
	"bytes"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/secretname"
	"github.com/mqlab/mqlab/observe/moment"
)

// SampleProducer is the command that has published some samples, and has written the data that they refer to.
type SampleProducer struct {
	Command []string `json:"command" jsonschema:"the program and its arguments"`
	Env     []string `json:"env,omitempty" jsonschema:"its variables, each NAME=VALUE; those of the test take precedence"`
	Folder  string   `json:"folder,omitempty" jsonschema:"its working folder; in a sample file, relative to that file"`
}

// Renew returns the counterpart of each sample among the messages that their producer has published again, in which IDs
// and times may differ. That is a message with the same body, or else the next message on the sample's way.
// complete is false if some samples have no counterpart.
func Renew(samples, again []message.Sample) (renewed []message.Sample, complete bool) {
	again = slices.Clone(again)
	take := func(fits func(message.Sample) bool) (s message.Sample, found bool) {
		if i := slices.IndexFunc(again, fits); i >= 0 {
			s, found = again[i], true
			again = slices.Delete(again, i, i+1)
		}
		return s, found
	}
	renewed = slices.Clone(samples)
	var changed []int
	for i, old := range samples {
		isSame := func(s message.Sample) bool { return sameWay(old, s) && bytes.Equal(old.RawBody(), s.RawBody()) }
		if s, found := take(isSame); found {
			renewed[i] = withOwnSecrets(old, s)
		} else {
			changed = append(changed, i)
		}
	}
	for _, i := range changed {
		s, found := take(func(s message.Sample) bool { return sameWay(samples[i], s) })
		if !found {
			return nil, false
		}
		renewed[i] = withOwnSecrets(samples[i], s)
	}
	return renewed, true
}

// sameWay reports whether two samples have the same destination, and routing keys that differ at most in an ID.
func sameWay(a, b message.Sample) bool {
	return a.To == b.To && a.Exchange == b.Exchange && a.Tag == b.Tag && moment.General(a.RoutingKey) == moment.General(b.RoutingKey)
}

var secretHeader = lazy.Regexp(`(?i)REDACTED|(` + secretname.Password + `|` + secretname.Word + `|cookie|auth|authorization|jwt)=`)

// withOwnSecrets returns a new message with those headers of a sample in which a secret was replaced.
func withOwnSecrets(sample, s message.Sample) message.Sample {
	s.Headers = slices.Clone(s.Headers)
	for _, own := range sample.Headers {
		i := slices.IndexFunc(s.Headers, func(h message.Field) bool { return h.Name == own.Name })
		if i >= 0 && secretHeader().MatchString(own.Name+"="+own.Value) {
			s.Headers[i] = own
		}
	}
	return s
}
