package sender

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/mqlab/mqlab/internal/freeport"
	"github.com/mqlab/mqlab/observe/tracer"
)

var errErratic = errors.New("it has made other requests than in its earlier runs for this message, which mqlab had just repeated; " +
	"let the command depend only on {n}")

// handOver lets the command finish a replay. The server has carried out the first requests already, so the command gets
// the answers that the replay has had. From there on it talks to the server, over the replay's connection.
func (r *replay) handOver(ctx context.Context, run func(context.Context, Replayable) error) error {
	ln, err := freeport.Listen(ctx)
	if err != nil {
		return fmt.Errorf("open a port for it: %w", err)
	}
	c, began, own := r.command, r.command.Now(), new(identity)
	c.Run = func(ctx context.Context, adjust func(*tracer.Options)) ([]string, error) {
		var connections atomic.Int64
		return r.command.Run(ctx, func(t *tracer.Options) {
			adjust(t)
			own.attach(t)
			relay := t.Relay
			t.Relay = func(server string) string {
				if model := r.evidence.first; server == model.target && connections.Add(1) == int64(model.idleBefore+1) {
					return ln.Addr().String()
				}
				return relay(server)
			}
		})
	}
	var serving sync.WaitGroup
	var departed error
	unconnected := errErratic
	serving.Go(func() {
		if conn, err := ln.Accept(); err == nil {
			unconnected, departed = nil, r.serve(newPeer(ctx, conn), own, began)
		}
	})
	err = run(ctx, c)
	_ = ln.Close() // the command has ended
	serving.Wait()
	return cmp.Or(ctx.Err(), departed, err, unconnected)
}

// serve returns when the command has closed its connection.
func (r *replay) serve(command peer, id *identity, began time.Time) error {
	defer command.close()
	own, err := r.catchUp(command, id, began)
	if err != nil {
		return err
	}
	var answering sync.WaitGroup
	defer answering.Wait()
	answering.Go(func() {
		defer command.close()
		pass(r.server, command, r.values.translation(own))
	})
	pass(command, r.server, own.translation(r.values))
	_ = r.server.conn.(*net.TCPConn).CloseWrite() // Redis hangs up after its last answer
	return nil
}

// catchUp takes the requests that the replay has made, and returns the command's own values in them.
func (r *replay) catchUp(command peer, id *identity, began time.Time) (values, error) {
	var own conversation
	model := r.evidence.first
	for i, answer := range r.answers {
		request, err := command.read()
		own.requests = append(own.requests, request)
		own.values = valuesIn(own.requests, id, period{began, r.command.Now()}).without(model.given)
		if err != nil || !slices.Equal(own.requestPatterns(), model.requestPatterns()[:i+1]) {
			return nil, errErratic
		}
		_ = command.write(r.values.translation(own.values).Replace(answer)) // a command may leave without its last answer
	}
	return own.values, nil
}

// pass copies messages until either side hangs up.
func pass(from, to peer, translation *strings.Replacer) {
	for {
		message, err := from.read()
		if err != nil || to.write(translation.Replace(message)) != nil {
			return
		}
	}
}
