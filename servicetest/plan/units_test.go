package plan

import (
	"encoding/binary"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// serviceProfile returns the line of a program with two connections to PostgreSQL. A statement that begins with ">"
// belongs to the second. The message's number is 7, and an earlier message has 6. "=>7" marks an answer with that number.
func serviceProfile(statements ...string) moment.Line {
	var n moment.Namer
	l, about := moment.Line{{Verb: moment.Delivery}}, map[int][]string{}
	for _, text := range statements {
		text, second := strings.CutPrefix(text, ">")
		text, answer, _ := strings.Cut(text, " =>")
		numbers := regexp.MustCompile(`[67]`).FindAllString(text, 1)
		m := moment.Moment{Verb: strings.TrimRight(text, " 67")}
		if m.Verb != moment.Ack && m.Verb != moment.Publish && m.Verb != moment.Delivery {
			data := append(binary.BigEndian.AppendUint32([]byte("Q"), uint32(len(text)+5)), text+"\x00"...)
			m, _ = n.Describe(moment.Moment{Verb: moment.Send, Target: "db", Connection: strconv.FormatBool(second), Text: text, Thread: 1}, data)
		}
		if delete(about, 0); answer != "" {
			m.Fetched = []string{answer}
		}
		m.Numbers, m.About = numbers, slices.Concat(about[m.Unit], numbers)
		m.Own, about[m.Unit] = m.Works() && slices.Contains(m.About, "7"), slices.Concat(m.About, m.Fetched)
		l = append(l, m)
	}
	return l
}

var (
	poll    = []string{">;", ">BEGIN", ">SELECT id FROM outbox", ">COMMIT"}
	payment = []string{
		";", "UPDATE runs SET n = 7", "BEGIN", "SELECT 7 FROM seen", "INSERT INTO paid VALUES (7)", "INSERT INTO outbox VALUES (7)", "COMMIT",
		"SELECT notify(7) FROM shop", moment.Ack,
	}
	shipment = []string{moment.Delivery, "BEGIN", "INSERT INTO shipped VALUES (7)", "INSERT INTO outbox VALUES (7)", "COMMIT", moment.Ack}
)

func relay(number string) []string {
	return []string{">BEGIN", ">SELECT id FROM outbox =>" + number, "publish " + number, ">DELETE FROM outbox", ">COMMIT"}
}

func attributed(statements ...[]string) *history.Profile {
	habits := units.Habits(serviceProfile(poll...))
	p := profileOf(units.Order(units.Attribute(serviceProfile(slices.Concat(statements...)...), habits)))
	p.Habits = habits
	return p
}

func shop() *history.Profile { return attributed(payment, poll, relay("7"), poll) }

func search(t *testing.T, p *history.Profile) (faults []Fault) {
	t.Helper()
	if _, err := Search(p, history.Choice{}, func(f Fault) (string, error) {
		faults = append(faults, f)
		return f.Name, nil
	}); err != nil {
		t.Fatal(err)
	}
	return faults
}

func TestOneCrashForEachUnit(t *testing.T) {
	expectNames(t, search(t, shop()), "before ",
		"UPDATE runs SET n = #", "COMMIT of INSERT INTO outbox", "SELECT notify(#) FROM shop", "the ack", "publish", "COMMIT of DELETE FROM outbox")
}

func TestAFaultStrikesTheUnitThatItNames(t *testing.T) {
	p := attributed(payment, relay("7"), shipment)
	busy := serviceProfile(slices.Concat(poll, relay("6"), shipment, payment, poll, poll, relay("7"))...)
	for _, f := range search(t, p) {
		i, want := slices.IndexFunc(busy, f.Halt.Place().Finder()), p.One.Steps()[f.Point-1]
		if i < 0 || busy[i].Titled() != want.Titled() || busy[i].Within != want.Within || busy[i].Own != want.Own {
			t.Errorf("%s strikes moment %d", f.Name, i)
		}
	}
}

func TestTheSchedulerDoesNotChangeThePlan(t *testing.T) {
	planOf := func(p *history.Profile) (names []string) {
		errors, _ := Errors(p, history.Choice{})
		races, _ := Instances(p, history.Choice{}, nil)
		for _, f := range slices.Concat(search(t, p), errors, races, DuringPublishes(p)) {
			names = append(names, f.Name)
		}
		return names
	}
	r := relay("7")
	calm := planOf(attributed(payment, r, shipment))
	busy := planOf(attributed(relay("6"), payment[:4], poll, payment[4:8], r[:3], shipment[:5], payment[8:], r[3:], poll, shipment[5:]))
	if !slices.Equal(calm, busy) {
		t.Errorf("the plans differ:\n%q\n%q", calm, busy)
	}
}

func TestACrashCoversTheReleasedFaultsOfItsTransaction(t *testing.T) {
	covers := search(t, shop())[1].Covers
	if !slices.Contains(covers, "before INSERT INTO paid VALUES (#)") || slices.Contains(covers, "before UPDATE runs SET n = #") {
		t.Errorf("the crash before the commit covers %q", covers)
	}
}

func TestEachStatementOfTheWorkGetsAnError(t *testing.T) {
	faults, _ := Errors(shop(), history.Choice{})
	expectNames(t, faults, "error at ", "UPDATE runs SET n = #", "SELECT # FROM seen", "INSERT INTO paid VALUES (#)",
		"INSERT INTO outbox VALUES (#)", "COMMIT of INSERT INTO outbox", "SELECT notify(#) FROM shop", "SELECT id FROM outbox", "DELETE FROM outbox",
		"COMMIT of DELETE FROM outbox")
	expectNames(t, faults, "answer lost at ",
		"COMMIT of DELETE FROM outbox", "SELECT notify(#) FROM shop", "COMMIT of INSERT INTO outbox", "UPDATE runs SET n = #")
	expectNames(t, faults, "503 at ")
}

func TestOnlyStillFindsAnErrorAtAPing(t *testing.T) {
	faults, _ := Errors(shop(), history.Choice{Only: []string{"error at ;"}})
	expectNames(t, faults, "error at ;", "")
}

func TestStatementsWithTheSameNameEachGetAnError(t *testing.T) {
	const debit, credit = "INSERT INTO book VALUES (7)", "INSERT INTO book (id) VALUES (7)"
	faults, _ := Errors(attributed(slices.Repeat([]string{debit}, 9), []string{credit}), history.Choice{})
	expectNames(t, faults, "error at INSERT INTO book ", "VALUES (#)", "VALUES (#) (no. 2)", "VALUES (#) (no. 3)", "VALUES (#) (no. 4)", "(id) VALUES (#)")
}
