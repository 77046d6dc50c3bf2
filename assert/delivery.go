package assert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// Entry is the result of the delivery check for a unit of work.
type Entry struct {
	Key      string `json:"key"`                // the business key, or the fixture name if the key has several events
	Produced bool   `json:"produced"`           // a message reached the broker, or the producer committed the order
	Rows     int    `json:"rows"`               // rows of finished work
	Effects  int    `json:"effects,omitempty"`  // side effects at the sink
	Queued   bool   `json:"queued,omitempty"`   // the broker still holds a message for this work
	Fate     Fate   `json:"fate,omitempty"`     // empty if the run does not prove a fate
	Repaired bool   `json:"repaired,omitempty"` // no message was left for this work until a reconcile step sent another

	messages   []string // IDs of the messages that request this work
	maybeSent  bool     // a crashed producer may have sent a message
	refused    bool     // a consumer rejected the order as invalid
	rolledBack bool     // the producer rolled back its own data
	letters    int      // dead letters that roles sent and did not redrive
}

// phantom reports whether the work was done although it was rolled back or never produced.
func (e Entry) phantom() bool {
	requested := e.Produced || e.maybeSent
	return e.Rows > 0 && (e.rolledBack || !requested)
}

func deliveryResult(j *judge, _ Assertion) (found, error) {
	if j.deliveryErr != nil {
		return found{}, j.deliveryErr
	}
	return found{j.balance, j.rows()}, nil
}

// rows returns the rows of finished work that the delivery check counts.
func (j *judge) rows() []evidence.LogLine {
	var lines []evidence.LogLine
	for _, s := range j.inspected {
		lines = append(lines, s.Lines...)
	}
	return slices.DeleteFunc(lines, func(l evidence.LogLine) bool { return !done(l) })
}

// done reports whether the line is a row of finished work. Orders must be PAID, because setup
// seeds WAIT_PAY rows for state-machine. An account balance always reflects finished work.
func done(l evidence.LogLine) bool {
	return l.Has(Pairs{"status": "row", "table": "orders", "state": "PAID"}) || l.Has(Pairs{"status": "row", "table": "accounts"})
}

// workOf returns the message that a row belongs to and how often the message was applied. An
// account balance is a multiple of the customer's order amount.
func (j *judge) workOf(l evidence.LogLine) (of scenario.Envelope, times int, err error) {
	if l.Get("table") == "orders" {
		return scenario.Envelope{MessageID: l.Get("messageId"), AggregateID: l.Get("aggregateId")}, 1, nil
	}
	customer, cents := l.Get("customerId"), int64(0)
	for _, name := range slices.Sorted(maps.Keys(j.e.lab.Fixtures)) {
		e := j.e.lab.Fixtures[name].Envelope
		o, invalid := e.Payload.Order()
		switch {
		case invalid != nil || o.CustomerID != customer:
		case cents > 0 && j.e.lab.Work(e.MessageID, e.AggregateID) != j.e.lab.Work(of.MessageID, of.AggregateID):
			return of, 0, fmt.Errorf("%s has several orders, so the balance does not show which were applied", customer)
		default:
			of, cents = e, o.Cents
		}
	}
	balance, ok := number(l.Get("amountCents"))
	multiple := ok && cents != 0 && balance%cents == 0
	if !multiple {
		return of, 0, fmt.Errorf("the balance of %s is %s, which is not a multiple of the order amount %d", customer, l.Get("amountCents"), cents)
	}
	return of, int(balance / cents), nil
}

// notApplicable is the reason for skipping the implicit delivery check: the run was not designed to
// provide the evidence.
type notApplicable string

func (u notApplicable) Error() string { return string(u) }

const errNoRows = notApplicable("inspect-db listed no rows")

// workTable holds the entries of the delivery check by name.
type workTable struct {
	lab     *scenario.Lab
	entries map[string]*Entry
}

// entry returns the entry for a message, creating the entry if needed.
func (t workTable) entry(id, key string) *Entry {
	name := t.lab.Work(id, key)
	if t.entries[name] == nil {
		t.entries[name] = &Entry{Key: name}
	}
	e := t.entries[name]
	if !slices.Contains(e.messages, id) {
		e.messages = append(e.messages, id)
	}
	return e
}

// addLines updates the entries from log lines and reports whether any work was produced.
func (t workTable) addLines(lines []evidence.LogLine) (produced bool) {
	for _, l := range lines {
		switch id, key := l.Get("messageId"), l.Get("aggregateId"); {
		case key == "":
		case confirms(l), l.Get("status") == "received":
			t.entry(id, key).Produced, produced = true, true
		case l.Prefix == "producer" && l.Get("status") == "business_committed":
			t.entry(id, key).Produced, produced = true, true // a committed order must be handled, even if the send failed
		case l.Get("status") == "rolled_back":
			t.entry(id, key).rolledBack = true
		case l.Get("errorType") == "invalid_order":
			t.entry(id, key).refused = true
		case l.Get("status") == "poison_to_dlq":
			t.entry(id, key).letters++
		case l.Get("status") == "redriven":
			t.entry(id, key).letters--
		case l.Get("status") == "effect_done":
			t.entry(id, key).Effects++
		}
	}
	return produced
}

// checkDelivery counts the rows for each unit of work. The consumers of a destination share its
// messages, so the rows of all stores are added up.
func (j *judge) checkDelivery() {
	work := workTable{lab: j.e.lab, entries: map[string]*Entry{}}
	produced := work.addLines(j.own)
	for _, e := range j.unconfirmed() {
		work.entry(e.MessageID, e.AggregateID).maybeSent = true
	}
	var err error
	j.inspected, err = j.inspections()
	for _, l := range j.rows() {
		e, times, wrong := j.workOf(l)
		if err = cmp.Or(err, wrong); times > 0 {
			work.entry(e.MessageID, e.AggregateID).Rows += times
		}
	}
	if err == nil && !produced {
		err = notApplicable("no step got a message confirmed")
	}
	for _, name := range slices.Sorted(maps.Keys(work.entries)) {
		j.entries = append(j.entries, *work.entries[name])
	}
	if j.deliveryErr = err; err == nil {
		j.deliveryErr = j.classify()
	}
}

// classify sorts the entries into duplicated, phantom, dead and lost. A message that a crashed
// producer may have sent is neither lost without a row nor a phantom with a row. Work without a
// row is lost if all its messages were acknowledged.
func (j *judge) classify() error {
	var waiting []int
	open, total := j.open()
	for i, e := range j.entries {
		switch {
		case e.Rows > 1, e.Effects > 1:
			j.balance.Doubled = append(j.balance.Doubled, e.Key)
		case e.phantom():
			j.balance.Phantom = append(j.balance.Phantom, e.Key)
		case e.Rows > 0 || !e.Produced:
		case e.letters > 0:
			j.balance.Dead = append(j.balance.Dead, e.Key)
		case e.refused && !j.scenario.Destination.Buries():
		case slices.ContainsFunc(e.messages, func(id string) bool { return open[id] > 0 }):
			waiting = append(waiting, i)
		default:
			j.balance.Lost = append(j.balance.Lost, e.Key)
		}
	}
	if len(waiting) == 0 {
		return nil
	}
	return j.classifyWaiting(waiting, open, total)
}

// classifyWaiting handles the entries that have no row but an unacknowledged message. They are lost
// if the broker is empty, and queued if the broker holds all unacknowledged messages. Any count in
// between is inconclusive.
func (j *judge) classifyWaiting(waiting []int, open map[string]int64, total int64) error {
	first := j.entries[waiting[0]].Key
	end, err := j.state(At{}, "")
	if err != nil {
		return fmt.Errorf("%s has no row and may or may not be queued: %w", first, err)
	}
	dead, err := j.deadLettered(end, waiting, open)
	if err != nil {
		return err
	}
	switch left := end.State.Left; {
	case dead:
		for _, i := range waiting {
			j.balance.Dead = append(j.balance.Dead, j.entries[i].Key)
		}
	case left > 0 && left < total:
		return fmt.Errorf("%s has no row, and the broker still holds %d of %d unacknowledged messages: cannot tell whether the message is lost", first, left, total)
	case left == 0:
		for _, i := range waiting {
			j.balance.Lost = append(j.balance.Lost, j.entries[i].Key)
		}
		slices.Sort(j.balance.Lost)
	default:
		for _, i := range waiting {
			j.entries[i].Queued = true
		}
	}
	return nil
}

// deadLettered reports whether the broker dead-lettered the waiting work. No role logs that, so
// the evidence is an empty destination and a dead letter for each rejected message.
func (j *judge) deadLettered(end evidence.StateRecord, waiting []int, open map[string]int64) (bool, error) {
	letters := end.DeadLetters()
	hasLetters := letters != nil && *letters != 0 && j.scenario.Destination.Buries()
	if !hasLetters || end.State.Left > 0 {
		return false, nil
	}
	given := int64(0)
	for _, i := range waiting {
		for _, id := range j.entries[i].messages {
			given += max(0, open[id])
		}
	}
	if given != *letters {
		return false, fmt.Errorf("%d messages were rejected and have no row, but the broker has %d dead letters: cannot tell which messages are dead", given, *letters)
	}
	return true, nil
}

// open counts, by message ID, the copies that the broker may still hold: sends (including possible
// sends of a crashed producer) minus acknowledged deliveries. A delivery counts as acknowledged
// unless the consumer retried the message or crashed before the broker had the ack.
func (j *judge) open() (open map[string]int64, total int64) {
	open = map[string]int64{}
	for _, e := range j.unconfirmed() {
		open[e.MessageID]++
	}
	for _, s := range j.run.Steps {
		inHand := ""
		for _, l := range s.Lines {
			switch id := l.Get("messageId"); {
			case confirms(l), l.Get("requeued") == "true", l.Get("status") == "retry", l.Get("status") == "redriven":
				open[id]++
			case l.Get("status") == "received":
				open[id]--
				inHand = id
			case l.Get("checkpoint") == "after-ack" && id == inHand:
				inHand = ""
			}
		}
		if inHand != "" && j.died(s.Name) {
			open[inHand]++
		}
	}
	for _, n := range open {
		total += max(0, n)
	}
	return open, total
}

// unconfirmed returns the messages that producers may have sent before crashing. A producer sends
// sequentially, so the only candidate is its first message without a logged confirm. A producer
// that stopped between two sends has no candidate.
func (j *judge) unconfirmed() []scenario.Envelope {
	var es []scenario.Envelope
	for _, s := range j.scenario.Steps {
		log, _ := j.run.Step(s.Name)
		confirmed := 0
		checkpoint, last := "", ""
		for _, l := range log.Lines {
			if confirms(l) {
				confirmed++
			}
			if cp := l.Get("checkpoint"); cp != "" {
				checkpoint = cp
			}
			if l.Own() {
				last = l.Get("status")
			}
		}
		list := j.scenario.ProducerOf(s).Messages
		betweenSends := checkpoint == "before-publish" || checkpoint == "before-mark-sent"
		stoppedBetween := betweenSends && (last == "crash_injected" || last == "waiting")
		interrupted := s.Produces() && j.died(s.Name) && confirmed < len(list)
		if interrupted && !stoppedBetween {
			es = append(es, j.e.lab.Fixtures[list[confirmed]].Envelope)
		}
	}
	return es
}

// died reports whether a step ended abnormally.
func (j *judge) died(step string) bool {
	if j.run.Record != nil {
		exit := j.record(step).Exit
		return exit != nil && *exit != 0
	}
	log, ok := j.run.Step(step)
	return ok && log.Wrote() && !logged(log, "done")
}

// inspections returns the latest inspect-db log of each consumer store. Each inspection must
// follow the end of the store's consumers. If a store was never read, the other logs are returned
// with an error.
func (j *judge) inspections() ([]evidence.StepLog, error) {
	stores := map[string]evidence.StepLog{}
	for _, s := range j.scenario.Steps {
		log, ok := j.run.Step(s.Name)
		inspected := s.RoleName() == scenario.RoleInspectDB && ok && log.Wrote()
		if !inspected {
			continue
		}
		store := cmp.Or(j.record(s.Name).Store, j.scenario.StoreOf(s))
		if !slices.ContainsFunc(j.scenario.Steps, func(c scenario.Step) bool {
			return c.Consumes() && j.scenario.ConsumerOf(c).Store == store
		}) {
			continue // a producer's store
		}
		if before, ok := stores[store]; !ok || !firstTime(log).Before(firstTime(before)) {
			stores[store] = log
		}
	}
	var looks []evidence.StepLog
	for _, name := range slices.Sorted(maps.Keys(stores)) {
		if err := listed(stores[name]); err != nil {
			return nil, err
		}
		looks = append(looks, stores[name])
	}
	if len(looks) == 0 {
		return nil, errNoRows
	}
	for _, c := range j.scenario.Steps {
		if !c.Consumes() {
			continue
		}
		look, ok := stores[j.scenario.ConsumerOf(c).Store]
		if !ok {
			return looks, notApplicable("no inspect-db step has read the store of " + c.Name)
		}
		if !j.endedBefore(c.Name, look) {
			return nil, notApplicable(fmt.Sprintf("%s read the store before %s had ended", look.Name, c.Name))
		}
	}
	return looks, nil
}

// listed checks that a log lists as many rows as its snapshot counts. Another program's log may
// have only the count, and any log may be truncated.
func listed(s evidence.StepLog) error {
	orders, counted := 0, -1
	for _, l := range s.Lines {
		if done(l) {
			orders++
		}
		if n, err := strconv.Atoi(l.Get("business_rows")); err == nil {
			counted = n
		}
	}
	switch {
	case counted < 0:
		return fmt.Errorf("the log of %s is truncated: there is no status=snapshot line", s.Name)
	case orders == 0 && counted > 0:
		return errNoRows
	case orders != counted:
		return fmt.Errorf("%s counts %d rows of finished work and lists %d", s.Name, counted, orders)
	}
	return nil
}

// endedBefore reports whether a consumer had ended when the store was read. Without a record, the
// log timestamps decide.
func (j *judge) endedBefore(consumer string, look evidence.StepLog) bool {
	if j.run.Record != nil {
		return !j.record(look.Name).Started.Before(j.record(consumer).Ended)
	}
	log, _ := j.run.Step(consumer)
	began := firstTime(look)
	return !slices.ContainsFunc(log.Lines, func(l evidence.LogLine) bool { return l.Time.After(began) })
}

func firstTime(s evidence.StepLog) (first time.Time) {
	for _, l := range slices.Backward(s.Lines) {
		if !l.Time.IsZero() {
			first = l.Time
		}
	}
	return first
}
