package assert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// Entry is what became of one piece of work.
type Entry struct {
	Key      string `json:"key"`               // the business key; with several events about it, the fixture's name
	Produced bool   `json:"produced"`          // a broker has had a message that asks for it
	Rows     int    `json:"rows"`              // rows of finished work
	Effects  int    `json:"effects,omitempty"` // what was done outside the database
	Queued   bool   `json:"queued,omitempty"`  // the broker still owes it to a consumer

	messages []string // the ids of those that ask for it
	perhaps  bool     // a producer died that may have sent one
	refused  bool     // a consumer found it invalid: there is nothing to be done
	undone   bool     // its producer has rolled its own data back
	letters  int      // dead ones, as far as the roles have made them and not put them back
}

func accounted(j *judge, _ Assertion) (found, error) {
	if j.closed != nil {
		return found{}, j.closed
	}
	return found{j.balance, j.rows()}, nil
}

// rows are the lines about finished work that the account counts.
func (j *judge) rows() []evidence.LogLine {
	var lines []evidence.LogLine
	for _, s := range j.looked {
		lines = append(lines, s.Lines...)
	}
	return slices.DeleteFunc(lines, func(l evidence.LogLine) bool { return !done(l) })
}

// done reports whether the line is a row of finished work: state-machine finds
// its rows there before the work, as WAIT_PAY. A balance is made of nothing else.
func done(l evidence.LogLine) bool {
	return l.Has(Pairs{"status": "row", "table": "orders", "state": "PAID"}) || l.Has(Pairs{"status": "row", "table": "accounts"})
}

// worked says whose work a row is, and how often it stands there: a balance holds its
// customer's order so many times.
func (j *judge) worked(l evidence.LogLine) (of labs.Envelope, times int, err error) {
	if l.Get("table") == "orders" {
		return labs.Envelope{MessageID: l.Get("messageId"), AggregateID: l.Get("aggregateId")}, 1, nil
	}
	customer, cents := l.Get("customerId"), int64(0)
	for _, name := range slices.Sorted(maps.Keys(j.e.lab.Fixtures)) {
		e := j.e.lab.Fixtures[name].Envelope
		o, invalid := e.Payload.Order()
		switch {
		case invalid != nil || o.CustomerID != customer:
		case cents > 0 && j.e.lab.Work(e.MessageID, e.AggregateID) != j.e.lab.Work(of.MessageID, of.AggregateID):
			return of, 0, fmt.Errorf("%s has several orders, and nobody can tell which of them are in the balance", customer)
		default:
			of, cents = e, o.Cents
		}
	}
	balance, ok := number(l.Get("amountCents"))
	if !ok || cents == 0 || balance%cents != 0 {
		return of, 0, fmt.Errorf("the balance of %s is %s, which is no number of orders over %d", customer, l.Get("amountCents"), cents)
	}
	return of, int(balance / cents), nil
}

// unasked is why an account that nobody asked for is not judged: the run has
// nothing to judge it by, and never claimed to have.
type unasked string

func (u unasked) Error() string { return string(u) }

const errNoRows = unasked("inspect-db listed no rows")

// account counts the rows for each piece of work. Consumers of one destination
// share its messages between their stores, so the rows of all stores count
// together.
func (j *judge) account() {
	work := map[string]*Entry{}
	of := func(id, key string) *Entry {
		name := j.e.lab.Work(id, key)
		if work[name] == nil {
			work[name] = &Entry{Key: name}
		}
		if e := work[name]; !slices.Contains(e.messages, id) {
			e.messages = append(e.messages, id)
		}
		return work[name]
	}
	produced := false
	for _, l := range j.own {
		switch id, key := l.Get("messageId"), l.Get("aggregateId"); {
		case key == "":
		case confirms(l), l.Get("status") == "received":
			of(id, key).Produced, produced = true, true
		case l.Prefix == "producer" && l.Get("status") == "business_committed":
			of(id, key).Produced, produced = true, true // whoever has placed it waits for it
		case l.Get("status") == "rolled_back":
			of(id, key).undone = true
		case l.Get("errorType") == "invalid_order":
			of(id, key).refused = true
		case l.Get("status") == "poison_to_dlq":
			of(id, key).letters++
		case l.Get("status") == "redriven":
			of(id, key).letters--
		case l.Get("status") == "effect_done":
			of(id, key).Effects++
		}
	}
	for _, e := range j.unconfirmed() {
		of(e.MessageID, e.AggregateID).perhaps = true
	}
	var err error
	j.looked, err = j.looks()
	for _, l := range j.rows() {
		e, times, wrong := j.worked(l)
		if err = cmp.Or(err, wrong); times > 0 {
			of(e.MessageID, e.AggregateID).Rows += times
		}
	}
	if err == nil && !produced {
		err = unasked("no step got a message confirmed")
	}
	for _, name := range slices.Sorted(maps.Keys(work)) {
		j.book = append(j.book, *work[name])
	}
	if j.closed = err; err == nil {
		j.closed = j.settle()
	}
}

// settle draws the balance. What a producer that died may have sent is neither
// lost without a row nor a phantom with one. Work without a row is lost if all
// its messages were settled, or if the broker holds nothing any more; it is queued
// if the broker holds everything that was not settled. In between nobody can say
// which of the messages are there.
func (j *judge) settle() error {
	var waiting []int
	open, total := j.open()
	for i, e := range j.book {
		switch {
		case e.Rows > 1, e.Effects > 1:
			j.balance.Doubled = append(j.balance.Doubled, e.Key)
		case e.Rows > 0 && (e.undone || !e.Produced && !e.perhaps):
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
	first := j.book[waiting[0]].Key
	end, err := j.state(At{}, "")
	if err != nil {
		return fmt.Errorf("%s has no row, and nobody knows whether it is still queued: %w", first, err)
	}
	dead, err := j.buried(end, waiting, open)
	if err != nil {
		return err
	}
	switch left := end.State.Left; {
	case dead:
		for _, i := range waiting {
			j.balance.Dead = append(j.balance.Dead, j.book[i].Key)
		}
	case left > 0 && left < total:
		return fmt.Errorf("%s has no row, and the broker still holds %d messages of the %d that can be there: it cannot be told whether it is lost", first, left, total)
	case left == 0:
		for _, i := range waiting {
			j.balance.Lost = append(j.balance.Lost, j.book[i].Key)
		}
		slices.Sort(j.balance.Lost)
	default:
		for _, i := range waiting {
			j.book[i].Queued = true
		}
	}
	return nil
}

// buried reports whether the work that waits is dead: where the broker makes the dead
// letters no role tells of them, but the broker owes nobody anything and has as many as
// were given back.
func (j *judge) buried(end evidence.StateRecord, waiting []int, open map[string]int64) (bool, error) {
	letters := end.DeadLetters()
	if letters == nil || *letters == 0 || end.State.Left > 0 || !j.scenario.Destination.Buries() {
		return false, nil
	}
	given := int64(0)
	for _, i := range waiting {
		for _, id := range j.book[i].messages {
			given += max(0, open[id])
		}
	}
	if given != *letters {
		return false, fmt.Errorf("%d messages were given back and have no row, and the broker has %d dead letters: it cannot be told which they are", given, *letters)
	}
	return true, nil
}

// open counts, by message, what the broker can still hold: what was sent, perhaps
// by a producer that died, less what consumers have settled. A delivery counts
// as settled unless its consumer gave it another attempt, or died before the
// broker had taken the acknowledgement.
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

// unconfirmed are the messages that producers may have sent before they died: of
// each the one whose confirm it did not live to log, since it sends one after the
// other, unless it never got beyond the checkpoint before the send.
func (j *judge) unconfirmed() []labs.Envelope {
	var es []labs.Envelope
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
		stood := (checkpoint == "before-publish" || checkpoint == "before-mark-sent") && (last == "crash_injected" || last == "waiting")
		if s.Produces() && j.died(s.Name) && confirmed < len(list) && !stood {
			es = append(es, j.e.lab.Fixtures[list[confirmed]].Envelope)
		}
	}
	return es
}

// died reports whether a step ended in another way than in order.
func (j *judge) died(step string) bool {
	if j.run.Record != nil {
		exit := j.record(step).Exit
		return exit != nil && *exit != 0
	}
	log, ok := j.run.Step(step)
	return ok && log.Wrote() && !logged(log, "done")
}

// looks are, for each store, the latest inspect-db step that read it, after its
// consumers had ended; with an error too, if a store was never read.
func (j *judge) looks() ([]evidence.StepLog, error) {
	stores := map[string]evidence.StepLog{}
	for _, s := range j.scenario.Steps {
		log, ok := j.run.Step(s.Name)
		if s.RoleName() != labs.RoleInspectDB || !ok || !log.Wrote() {
			continue
		}
		store := cmp.Or(j.record(s.Name).Store, j.scenario.StoreOf(s))
		if !slices.ContainsFunc(j.scenario.Steps, func(c labs.Step) bool {
			return c.Consumes() && j.scenario.ConsumerOf(c).Store == store
		}) {
			continue // a producer's own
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
			return looks, unasked("no inspect-db step has read the store of " + c.Name)
		}
		if !j.endedBefore(c.Name, look) {
			return nil, unasked(fmt.Sprintf("%s read the store before %s had ended", look.Name, c.Name))
		}
	}
	return looks, nil
}

// listed refuses a log that does not list as many rows as it counts: another
// program's, which only counts them, or one that was cut.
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
		return fmt.Errorf("%s was cut: it has no status=snapshot line", s.Name)
	case orders == 0 && counted > 0:
		return errNoRows
	case orders != counted:
		return fmt.Errorf("%s counts %d rows of finished work and lists %d", s.Name, counted, orders)
	}
	return nil
}

// endedBefore reports whether a consumer had ended when the store was read: by
// the record, else by the lines' own times.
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
