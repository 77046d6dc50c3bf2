package sender

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net"

	"github.com/mqlab/mqlab/observe/operation"
)

// replay makes the requests of a take.
type replay struct {
	conversation // so far
	command      Replayable
	evidence     evidence
	server       peer
}

func openReplay(ctx context.Context, c Replayable, e evidence) (*replay, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", cmp.Or(c.Way(e.first.server), e.first.server))
	if err != nil {
		return nil, err
	}
	return &replay{command: c, evidence: e, server: newPeer(ctx, conn)}, nil
}

// play stops at the first answer that no take has had, because only the command knows what follows from it.
func (r *replay) play(ctx context.Context) (whole bool, _ error) {
	model := r.evidence.first
	r.values = model.values.renewed(ctx, r.command.Now, model.lasted)
	renew := model.values.translation(r.values)
	for _, request := range model.requests {
		request = renew.Replace(request)
		answer, err := r.server.ask(request)
		if err != nil {
			return false, fmt.Errorf("repeat its requests to %s: %w", model.server, cmp.Or(ctx.Err(), err))
		}
		r.requests, r.answers = append(r.requests, request), append(r.answers, answer)
		if !r.evidence.expects(r.answerPatterns()) {
			return false, nil
		}
	}
	return true, nil
}

// peer is a connection that speaks the protocol of Redis. It is closed when its context ends.
type peer struct {
	conn     net.Conn
	messages *bufio.Scanner
	release  func() bool
}

func newPeer(ctx context.Context, conn net.Conn) peer {
	messages := bufio.NewScanner(conn)
	messages.Buffer(nil, math.MaxInt)
	messages.Split(operation.SplitRedis)
	return peer{conn, messages, context.AfterFunc(ctx, func() { _ = conn.Close() })}
}

func (p peer) close() {
	p.release()
	_ = p.conn.Close() // nothing is buffered
}

func (p peer) read() (string, error) {
	if !p.messages.Scan() {
		return "", cmp.Or(p.messages.Err(), io.EOF)
	}
	return p.messages.Text(), nil
}

func (p peer) write(message string) error {
	_, err := io.WriteString(p.conn, message)
	return err
}

func (p peer) ask(request string) (answer string, _ error) {
	if err := p.write(request); err != nil {
		return "", err
	}
	return p.read()
}
