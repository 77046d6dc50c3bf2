package rocketmq

import (
	"context"
	"strconv"
	"strings"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Trace steps, from org.apache.rocketmq.client.trace.TraceType.
const (
	stored  = "Pub"
	taken   = "SubBefore"
	handled = "SubAfter"
)

const region = "DefaultRegion"

// trace records a step in the official format
// (org.apache.rocketmq.client.trace.TraceDataEncoder). The official clients buffer traces
// and lose them in a crash, whereas trace waits for the broker. Like those clients, trace
// ignores failures.
func (s *session) trace(ctx context.Context, n names, id, key string, step ...string) {
	if n.trace == "" {
		return
	}
	w := primitive.NewMessage(n.trace, []byte(strings.Join(step, "\x01")+"\x02"))
	w.WithKeys([]string{id, key})
	s.broker.ask(ctx, wire.SendMessage, sendFields(n.group, w, 0), w.Body) //nolint:errcheck // see above
}

// trace records the receipt of the message or the outcome of its handling.
func (d *delivery) trace(ctx context.Context, step, success string) {
	id, key, now := d.m.Properties[primitive.PropertyUniqueClientMessageIdKeyIndex], d.m.Properties[primitive.PropertyKeys], strconv.FormatInt(time.Now().UnixMilli(), 10)
	request := d.topic + strconv.FormatInt(d.m.Offset, 10)
	if step == taken {
		d.c.s.trace(ctx, d.c.n, id, key, taken, now, region, d.c.n.group, request, id, strconv.Itoa(int(d.m.Reconsumed)), key, d.c.id)
		return
	}
	d.c.s.trace(ctx, d.c.n, id, key, handled, request, id, "0", success, key, "0", now, d.c.n.group)
}

// step is a parsed trace record.
type step struct{ kind, group, success string }

// steps parses the body of a trace message and skips unknown records.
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
