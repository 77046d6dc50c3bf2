package rocketmq

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// The steps of a message's way, as org.apache.rocketmq.client.trace.TraceType has them.
const (
	stored  = "Pub"
	taken   = "SubBefore"
	handled = "SubAfter"
)

const region = "DefaultRegion"

// trace writes down a step of a message's way, in the form of the official clients
// (org.apache.rocketmq.client.trace.TraceDataEncoder). They send it later and forget what
// they have not sent when they die; this one waits until the broker has it. Like them it
// goes on when that fails.
func (s *session) trace(ctx context.Context, n names, id, key string, step ...string) {
	if n.trace == "" {
		return
	}
	w := primitive.NewMessage(n.trace, []byte(strings.Join(step, "\x01")+"\x02"))
	w.WithKeys([]string{id, key})
	s.broker.ask(ctx, wire.SendMessage, sending(n.group, w, 0), w.Body) //nolint:errcheck // see above
}

// trace writes down that the consumer has taken the message, or how that went.
func (d *delivery) trace(ctx context.Context, step, success string) {
	id, key, now := d.m.Properties[primitive.PropertyUniqueClientMessageIdKeyIndex], d.m.Properties[primitive.PropertyKeys], strconv.FormatInt(time.Now().UnixMilli(), 10)
	request := d.topic + strconv.FormatInt(d.m.Offset, 10)
	if step == taken {
		d.c.s.trace(ctx, d.c.n, id, key, taken, now, region, d.c.n.group, request, id, strconv.Itoa(int(d.m.Reconsumed)), key, d.c.id)
		return
	}
	d.c.s.trace(ctx, d.c.n, id, key, handled, request, id, "0", success, key, "0", now, d.c.n.group)
}

// step is what a trace says: which step it was, of which group, and whether it went well.
type step struct{ kind, group, success string }

// steps reads the body of a trace message; what has another form is left out.
func steps(body []byte) []step {
	var found []step
	for text := range strings.SplitSeq(string(body), "\x02") {
		switch f := strings.Split(text, "\x01"); {
		case f[0] == stored && len(f) > 13:
			found = append(found, step{stored, f[3], f[13]})
		case f[0] == taken && len(f) > 3:
			found = append(found, step{taken, f[3], ""})
		case f[0] == handled && len(f) > 8:
			found = append(found, step{handled, f[8], f[4]})
		}
	}
	return found
}
