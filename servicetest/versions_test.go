//go:build linux && (amd64 || arm64)

package servicetest

import (
	"os"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/internal/short"
)

const requeuer = "requeues-often"

// requeueOften puts a redelivered message back until it has returned as often as RETURNS says.
func requeueOften(c consumer) {
	arguments := amqp.Table{"x-queue-type": "quorum"}
	if limit, err := strconv.Atoi(os.Getenv("LIMIT")); err == nil {
		arguments["x-delivery-limit"] = limit
	}
	c.declare(queue, arguments)
	c.each(1, func(o order) {
		if n, _ := o.Headers["x-delivery-count"].(int64); n > 0 && int(n) < must(strconv.Atoi(os.Getenv("RETURNS"))) {
			check(o.Reject(true))
			return
		}
		markDone(o.id)
		o.ack()
	})
}

func TestDeliveryLimitOfVersion4(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	for env, want := range map[string]string{"RETURNS=20": "", "RETURNS=21": "delivery-limit", "RETURNS=21 LIMIT=50": ""} {
		if f := replay(t, newTest(t, requeuer, strings.Fields(env)...), onDelivery).findings[1]; f.Cause != want {
			t.Errorf("%s: the cause is %q, want %q", env, f.Cause, want)
		}
	}
}
