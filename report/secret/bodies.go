package secret

import (
	"encoding/base64"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/scenario"
)

// ReferInSamples is Refer for a recording: the samples of a test, and their producer. A binary body can hold no variable,
// so its secrets are overwritten with as many x. surroundings are the texts for New.
func ReferInSamples(t *scenario.Test, surroundings, environment []string) *scenario.Test {
	const part = longest / 2 // New reads only the beginning of a text
	texts := slices.Clone(surroundings)
	for _, s := range t.Samples {
		for body := s.Body; len(body) > part; body = body[part:] {
			texts = append(texts, body[part:min(len(body), 3*part)])
		}
	}
	l := &scenario.Lab{Scenario: scenario.Scenario{Test: t}}
	f := New(texts, l)
	t = f.Refer(l, environment).Scenario.Test
	for i := range t.Samples {
		f.overwrite(&t.Samples[i])
	}
	return t
}

// overwrite keeps the length of a binary body, on which most formats rely.
func (f *Filter) overwrite(s *message.Sample) {
	if s.BodyBase64 == "" {
		return
	}
	body := string(s.RawBody())
	var spans []span
	for k := range f.known {
		spans = append(spans, k.in(body)...)
	}
	for _, m := range quotedSecret().FindAllStringSubmatchIndex(body, -1) {
		spans = append(spans, span{m[2], m[3]})
	}
	body = replace(body, spans, func(secret string) string { return strings.Repeat("x", len(secret)) })
	s.BodyBase64 = base64.StdEncoding.EncodeToString([]byte(body))
}

var (
	quotedSecret      = lazy.Regexp(`(?i)` + jsonMember)
	numberedReference = lazy.Regexp(`\$\{env\.` + numberedVariable + `(\d+)\}`)
)

// StandIn replaces the references of ReferInSamples whose numbered variables are not set. Different secrets stay different.
func StandIn(body string, lookup func(name string) (string, bool)) string {
	return numberedReference().ReplaceAllStringFunc(body, func(reference string) string {
		number := numberedReference().FindStringSubmatch(reference)[1]
		if _, set := lookup(numberedVariable + number); set {
			return reference
		}
		return Mask + "-" + number
	})
}
