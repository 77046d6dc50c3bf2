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

// Number gives each of a producer's messages its position.
func Number(published []message.Sample) []message.Sample {
	published = slices.Clone(published)
	counts := map[Way]int{}
	for i, s := range published {
		counts[WayOf(s)]++
		published[i].Position = counts[WayOf(s)]
	}
	return published
}

// Suffices reports whether a producer has published enough on each way to renew some samples.
func Suffices(samples, again []message.Sample) bool {
	published, needed := map[Way]int{}, map[Way]int{}
	for _, s := range again {
		published[WayOf(s)]++
	}
	return !slices.ContainsFunc(samples, func(s message.Sample) bool {
		needed[WayOf(s)]++
		return max(needed[WayOf(s)], s.Position) > published[WayOf(s)]
	})
}

// Renew returns the counterpart of each sample among the messages that their producer has published again, in which IDs
// and times may differ. That is a message on the sample's way, and if possible one with the same text and position.
// complete is false if some samples have no counterpart.
func Renew(samples, again []message.Sample) (renewed []message.Sample, complete bool) {
	type described struct {
		message.Sample
		text string // without its IDs and numbers
	}
	left := map[Way][]described{}
	for _, s := range Number(again) {
		left[WayOf(s)] = append(left[WayOf(s)], described{s, moment.General(s.Body)})
	}
	renewed = make([]message.Sample, len(samples))
	take := func(fits func(old, s *described) bool) {
		for i, s := range samples {
			if renewed[i].Position > 0 {
				continue
			}
			old, way := described{s, moment.General(s.Body)}, WayOf(s)
			if at := slices.IndexFunc(left[way], func(s described) bool { return fits(&old, &s) }); at >= 0 {
				renewed[i], left[way] = withOwnSecrets(s, left[way][at].Sample), slices.Delete(left[way], at, at+1)
			}
		}
	}
	take(func(old, s *described) bool { return old.Position == s.Position && old.text == s.text })
	take(func(old, s *described) bool { return old.Body == s.Body && old.BodyBase64 == s.BodyBase64 })
	take(func(old, s *described) bool { return old.Position > 0 && old.text == s.text })
	take(func(old, s *described) bool { return old.Position == s.Position })
	take(func(old, _ *described) bool { return old.Position == 0 })
	if slices.ContainsFunc(renewed, func(s message.Sample) bool { return s.Position == 0 }) {
		return nil, false
	}
	return renewed, true
}

// Way is a destination and a route.
type Way [4]string

// WayOf is the same for samples with one destination, whose routing keys differ at most in an ID.
func WayOf(s message.Sample) Way {
	return Way{s.To, s.Exchange, s.Tag, moment.General(s.RoutingKey)}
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
