package brokertest

import "github.com/mqlab/mqlab/brokers"

func attemptCases() []testCase {
	return []testCase{
		{name: "attempts", run: attempts},
		{name: "dead-by-broker", run: deadByBroker},
	}
}

// elsewhere returns a copy of the scene that uses destination d.
func (sc *scene) elsewhere(d brokers.Destination) *scene {
	there := *sc
	there.dest = d
	there.dest.Suffix = sc.dest.Suffix
	return &there
}

// republish sends a delivery's message, including the broker's headers, to the scene's destination.
func (sc *scene) republish(d brokers.Delivery, attempt int) {
	sc.Helper()
	_, err := sc.producer().Send(sc.ctx, d.Message().ForAttempt(attempt))
	sc.must(err)
}

// wantCounts checks the pending and dead-lettered counts without retrying: they must
// reflect every answered request.
func (sc *scene) wantCounts(i brokers.Inspector, what string, left, dead int64) {
	sc.Helper()
	st, err := brokers.Look(sc.ctx, i, sc.dest)
	sc.must(err)
	if got := *st.Figures[brokers.FigureDead]; st.Left != left || got != dead {
		sc.Fatalf("%s: left=%d dead=%d, want left=%d dead=%d", what, st.Left, got, left, dead)
	}
	sc.say("%s: left=%d dead=%d", what, left, dead)
}

// attempts retries a message like a consumer with a failing handler, then dead-letters
// and redrives the message.
func attempts(sc *scene) {
	if sc.s.Failing.DLQ == nil {
		sc.skip("Subject.Failing has no DLQ")
	}
	sc = sc.elsewhere(sc.s.Failing)
	sc.prepare()
	i, c := sc.inspector(), sc.consumer("c", 1)
	sc.send(sc.producer(), "m1")
	d := sc.receive(c, "m1")
	sc.say("first: %s", show(d))
	sc.marked(d, sc.s.Marks.First)
	if sc.dest.Retry == nil {
		sc.must(d.Nack(sc.ctx, true))
	} else {
		sc.elsewhere(sc.dest.Waiting()).republish(d, 2)
		sc.ack(d)
	}
	sc.wantCounts(i, "to be tried again", 1, 0)
	d = sc.receive(c, "m1")
	sc.say("second: %s", show(d))
	if d.Marks().Attempt != 2 {
		sc.Errorf("the second attempt counts as %d", d.Marks().Attempt)
	}
	dead := sc.elsewhere(sc.dest.Dead())
	dead.republish(d, 2)
	sc.wantCounts(i, "given up", 1, 1)
	sc.ack(d)
	sc.wantCounts(i, "acknowledged", 0, 1)

	r := dead.consumer("r", 1)
	d = dead.receive(r, "m1")
	sc.republish(d, 1)
	dead.ack(d)
	sc.wantCounts(i, "put back", 1, 0)
	sc.marked(sc.receive(c, "m1"), sc.s.Marks.First)

	sc.must(c.Close(sc.ctx))
	sc.must(r.Close(sc.ctx))
	sc.must(sc.s.Driver.Remove(sc.ctx, sc.s.Address, sc.dest))
	for _, part := range sc.dest.Parts() {
		_, err := i.State(sc.ctx, part)
		sc.want("state after remove", err, brokers.ErrNotFound)
	}
	sc.say("removed: nothing is left")
}

// deadByBroker nacks a message until the broker or its client library dead-letters it.
func deadByBroker(sc *scene) {
	if !sc.s.Buried.Buries() {
		sc.skip("Subject.Buried is not set")
	}
	sc = sc.elsewhere(sc.s.Buried)
	sc.prepare()
	i, c := sc.inspector(), sc.consumer("c", 1)
	sc.send(sc.producer(), "m1")
	for n := range sc.dest.Attempts() {
		d := sc.receive(c, "m1")
		sc.say("given back: %s", show(d))
		if d.Marks().Attempt != n+1 {
			sc.Errorf("attempt %d counts as %d", n+1, d.Marks().Attempt)
		}
		sc.must(d.Nack(sc.ctx, true))
	}
	sc.await(i, "a dead letter", func(st brokers.State) bool { return *st.Figures[brokers.FigureDead] == 1 && st.Left == 0 })
	sc.wantCounts(i, "given back too often", 0, 1)
	dead := sc.elsewhere(sc.dest.Dead())
	d := dead.receive(dead.consumer("r", 1), "m1")
	if got, want := d.Message(), message("m1"); got.Key != want.Key || string(got.Body) != string(want.Body) {
		sc.Errorf("the dead letter is %+v, want %+v", got, want)
	}
	dead.ack(d)
	sc.wantCounts(i, "taken", 0, 0)
}
