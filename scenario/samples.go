package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
)

// Sampled reports whether a test sends real messages.
func (sc *Scenario) Sampled() bool { return sc.Test != nil && len(sc.Test.Samples) > 0 }

// WithSample gives a generated message the content of the test's k-th sample, if there are samples.
func (sc *Scenario) WithSample(f Fixture, k int64) Fixture {
	if !sc.Sampled() {
		return f
	}
	samples := sc.Test.Samples
	i := k % int64(len(samples))
	s := samples[i]
	f.Body, f.Key, f.Sample = s.RawBody(), s.RawKey(), &s
	f.Envelope.MessageID = fmt.Sprint("sample-", i+1)
	f.Envelope.AggregateID = f.Envelope.MessageID
	if reroutes := f.Route.RoutingKey != "" && s.Exchange == message.DefaultExchange; !reroutes {
		f.Route = f.Route.Or(s.Route)
	}
	if len(f.Body) == 0 { // mqlab knows the others by their bodies
		s.Headers = append(slices.Clip(s.Headers), message.Field{Name: "mqlab-number", Value: f.Number})
	}
	return f
}

// SharedKey returns the key of a message if other messages have it too, and so must take the same partition.
func (sc *Scenario) SharedKey(f Fixture) string {
	count := 0
	for _, s := range sc.Test.Samples {
		if s.RawKey() == f.Key {
			count++
		}
	}
	switch {
	case count > 1:
		return f.Key
	case HasPlaceholder(sc.Key):
		return ""
	}
	return sc.Key
}

// withTexts is Lab.WithSettings for samples. A header is passed with its name, which may mark it as a secret.
func withTexts(samples []message.Sample, change func([]string) []string) []message.Sample {
	samples = slices.Clone(samples)
	for i := range samples {
		s := &samples[i]
		s.Body, s.Headers = change([]string{s.Body})[0], slices.Clone(s.Headers)
		for j, h := range s.Headers {
			value, named := strings.CutPrefix(change([]string{h.Name + "=" + h.Value})[0], h.Name+"=")
			if named && h.Type == "" {
				s.Headers[j].Value = value
			}
		}
	}
	return samples
}

func (c *checker) samples(t *Test) {
	c.refuse(t.Producer != nil && (!c.sc.Sampled() || len(t.Producer.Command) == 0), "$.test.producer", "a producer requires a command and samples")
	c.refuse(t.Earlier != nil && !c.sc.Sampled(), "$.test.earlier", "earlier requires samples")
	if !c.sc.Sampled() {
		return
	}
	const at = "$.test.samples"
	c.refuse(c.sc.template() != "" || len(t.Next) > 0, at, "samples cannot be combined with message, send, request or next")
	c.eachSample(at, t.Samples)
	c.eachSample("$.test.earlier", t.Earlier)
}

func (c *checker) eachSample(at string, samples []message.Sample) {
	for i := range samples {
		place, err := samples[i].Check()
		c.refuse(err != nil, fmt.Sprintf("%s[%d].%s", at, i, place), "%v", err)
	}
}
