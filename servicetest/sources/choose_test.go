package sources

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/message"
)

func route(text string) message.Route {
	exchange, key, _ := strings.Cut(text, "/")
	return message.Route{Exchange: exchange, RoutingKey: key}
}

func TestToQueue(t *testing.T) {
	for _, c := range []struct {
		queue, given, bindings string
		want, refusal          string
	}{
		{queue: "q"},
		{queue: "q", bindings: "a/x", want: "a/x"},
		{queue: "q", bindings: "a/q a/x", want: "a/x"},
		{queue: "q", bindings: "a/x a/y"},
		{queue: "q", given: "amq.default", bindings: "a/x"},
		{queue: "q", given: "/y", bindings: "a/x b/y", want: "b/y"},
		{queue: "q", given: "/x.1", bindings: "a/x.* a/y.*", want: "a/x.1"},
		{queue: "q", given: "/x.1", bindings: "a/x.* b/y.*", refusal: "--exchange"},
		{queue: "q", given: "/x", refusal: "--exchange"},
		{queue: "q", given: "b", bindings: "a/x b/y", want: "b/y"},
		{queue: "q", given: "a", bindings: "a/x a/y", refusal: "--routing-key"},
		{queue: "amq.gen/a/y", bindings: "a/x a/y", want: "a/y"},
	} {
		var bindings []message.Route
		for text := range strings.FieldsSeq(c.bindings) {
			bindings = append(bindings, route(text))
		}
		got, err := ToQueue(c.queue, route(c.given), bindings)
		right := err == nil && got == route(c.want)
		if c.refusal != "" {
			right = err != nil && strings.Contains(err.Error(), c.refusal)
		}
		if !right {
			t.Errorf("%+v: got %+v, %v", c, got, err)
		}
	}
}
