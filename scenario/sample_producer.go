package scenario

import (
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
// and times may differ. That is a message on the sample's way: one with the same body, the one at the sample's position, or
// else the next. complete is false if some samples have no counterpart.
func Renew(samples, again []message.Sample) (renewed []message.Sample, complete bool) {
	renewed, taken := make([]message.Sample, len(samples)), make([]bool, len(again))
	take := func(fits func(old *message.Sample, at int) bool) {
		for i := range samples {
			for at := 0; at < len(again) && renewed[i].Position == 0; at++ {
				if !taken[at] && fits(&samples[i], at) && WayOf(samples[i]) == WayOf(again[at]) {
					renewed[i] = withOwnSecrets(samples[i], again[at])
					renewed[i].Position, taken[at] = at+1, true
				}
			}
		}
	}
	take(func(old *message.Sample, at int) bool {
		return old.Body == again[at].Body && old.BodyBase64 == again[at].BodyBase64
	})
	take(func(old *message.Sample, at int) bool { return old.Position == at+1 })
	take(func(old *message.Sample, _ int) bool { return old.Position == 0 })
	if slices.ContainsFunc(renewed, func(s message.Sample) bool { return s.Position == 0 }) {
		return nil, false
	}
	return renewed, true
}

// WayOf is the same for samples with one destination, whose routing keys differ at most in an ID.
func WayOf(s message.Sample) [4]string {
	return [4]string{s.To, s.Exchange, s.Tag, moment.General(s.RoutingKey)}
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
