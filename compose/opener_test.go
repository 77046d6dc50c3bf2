package compose

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
)

// offered is a provider that is missing, or that starts nothing.
type offered struct {
	Provider
	missing error
}

func (o offered) Missing(context.Context, *Opener, string) error { return o.missing }

func (o offered) Start(context.Context, *Opener, brokers.Driver) (Running, error) {
	return nil, errors.New("started")
}

// Unavailable providers are reported only when auto falls back to a simulated broker.
func TestWhyNoOther(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		native error
		want   string
	}{
		{nil, "broker: native for x"},
		{ErrMissing, "broker: simulated for x; container is not available; native is not available"},
	} {
		var notes []string
		o := &Opener{Providers: map[string]Provider{Container: offered{missing: ErrMissing}, Native: offered{missing: c.native}, Embedded: offered{}},
			Note: func(s string) { notes = append(notes, s) }}
		if _, err := o.auto(t.Context(), named{name: "x"}, Auto); err == nil || err.Error() != "started" {
			t.Fatal(err)
		}
		if got := strings.Join(notes, "\n"); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}

func TestPorts(t *testing.T) {
	t.Parallel()
	k := Kept{Address: "amqp://u:p@127.0.0.1:1/?management=http%3A%2F%2F127.0.0.1%3A2&quorum-tick=200ms"}
	var got []string
	for _, p := range append(k.Ports(), Port{Number: 3, Wide: true}) {
		got = append(got, p.String())
	}
	if s := strings.Join(got, ", "); s != "clients 1, management 2, internal 3 (all interfaces)" {
		t.Error(s)
	}
}
