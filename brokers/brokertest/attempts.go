package brokertest

import "github.com/mqlab/mqlab/brokers"

func attemptCases() []testCase {
	return []testCase{
		{name: "attempts", run: attempts},
		{name: "dead-by-broker", run: deadByBroker},
	}
}

// elsewhere is the scene at another destination.
func (sc *scene) elsewhere(d brokers.Destination) *scene {
	there := *sc
	there.dest = d
	there.dest.Suffix = sc.dest.Suffix
	return &there
}

// sendOn sends a delivery's message here, with everything that its broker has added.
func (sc *scene) sendOn(d brokers.Delivery, attempt int) {
	sc.Helper()
	_, err := sc.producer().Send(sc.ctx, d.Message().ForAttempt(attempt))
	sc.must(err)
}

// holds asks once what a destination and the places beside it hold: what was answered
// before has to count.
func (sc *scene) holds(i brokers.Inspector, what string, left, dead int64) {
	sc.Helper()
	st, err := brokers.Look(sc.ctx, i, sc.dest)
	sc.must(err)
	if got := *st.Figures[brokers.FigureDead]; st.Left != left || got != dead {
		sc.Fatalf("%s: left=%d dead=%d, want left=%d dead=%d", what, st.Left, got, left, dead)
	}
	sc.say("%s: left=%d dead=%d", what, left, dead)
}

// attempts gives a message a second attempt, as a consumer does whose handler has
// failed, makes it a dead letter, and puts that back.
func attempts(sc *scene) {
	if sc.s.Failing.DLQ == nil {
		sc.skip("the subject names no place for dead letters")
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
		sc.elsewhere(sc.dest.Waiting()).sendOn(d, 2)
		sc.ack(d)
	}
	sc.holds(i, "to be tried again", 1, 0)
	d = sc.receive(c, "m1")
	sc.say("second: %s", show(d))
	if d.Marks().Attempt != 2 {
		sc.Errorf("the second attempt counts as %d", d.Marks().Attempt)
	}
	dead := sc.elsewhere(sc.dest.Dead())
	dead.sendOn(d, 2)
	sc.holds(i, "given up", 1, 1)
	sc.ack(d)
	sc.holds(i, "acknowledged", 0, 1)

	r := dead.consumer("r", 1)
	d = dead.receive(r, "m1")
	sc.sendOn(d, 1)
	dead.ack(d)
	sc.holds(i, "put back", 1, 0)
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

// deadByBroker gives a message back until the broker, or its client, makes it a dead
// letter.
func deadByBroker(sc *scene) {
	if !sc.s.Buried.Buries() {
		sc.skip("the subject names no destination that makes dead letters itself")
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
	sc.holds(i, "given back too often", 0, 1)
	dead := sc.elsewhere(sc.dest.Dead())
	d := dead.receive(dead.consumer("r", 1), "m1")
	if got, want := d.Message(), message("m1"); got.Key != want.Key || string(got.Body) != string(want.Body) {
		sc.Errorf("the dead letter is %+v, want %+v", got, want)
	}
	dead.ack(d)
	sc.holds(i, "taken", 0, 0)
}
