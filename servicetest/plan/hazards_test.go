package plan

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// handler returns the line of a message whose handler sends statements to a server. A statement
// without text is encrypted.
func handler(statements ...string) moment.Line {
	l := moment.Line{{Verb: moment.Delivery}}
	for _, text := range statements {
		m := moment.Moment{Verb: moment.Send, Target: "db", Text: text, Thread: 1}
		if m.Reads = text == "BEGIN" || strings.HasPrefix(text, "SELECT"); text == "" {
			m.Encrypted = 50
		}
		l = append(l, m)
	}
	return append(l, moment.Moment{Verb: moment.Ack})
}

func profileOf(one moment.Line) *history.Profile {
	return &history.Profile{One: one, Many: slices.Repeat(one, 6)}
}

func expectNames(t *testing.T, faults []Fault, prefix string, want ...string) {
	t.Helper()
	var got []string
	for _, f := range faults {
		if name, found := strings.CutPrefix(f.Name, prefix); found {
			got = append(got, name)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("the faults %q are %q, want %q", prefix, got, want)
	}
}

func TestFreezeFollowsTheCheck(t *testing.T) {
	faults, _ := Instances(profileOf(handler("SELECT a", "UPDATE a", "SELECT b", "INSERT b", "INSERT c")), history.Choice{}, nil)
	expectNames(t, faults, "frozen before ", "UPDATE a", "INSERT b")
	faults, _ = Instances(profileOf(handler("", "")), history.Choice{}, nil)
	expectNames(t, faults, "frozen before ", "request 1 of 2 to db", "request 2 of 2 to db")
}

func TestRareWorkMayLookLikeTheUsualWork(t *testing.T) {
	const messages = 120
	p := profileOf(handler(""))
	faults, _ := Rare(p, history.Choice{}, slices.Repeat(p.One, messages), messages)
	expectNames(t, faults, "")
	every20th := slices.Concat(slices.Repeat(p.One, 19), handler("", "", ""))
	faults, _ = Rare(p, history.Choice{}, slices.Repeat(every20th, messages/20), messages)
	expectNames(t, faults, "rare work, ", "before request 2 of 3 to db", "before request 3 of 3 to db", "after request 3 of 3 to db")
	if got := faults[2].Formerly; got != "rare work, after send db (no. 3)" {
		t.Errorf("the former name is %q", got)
	}
}

func TestSingleMessageMayHaveHadTheRareWork(t *testing.T) {
	everyThird := slices.Concat(handler(""), handler(""), handler("", ""))
	p := &history.Profile{One: handler("", ""), Many: slices.Repeat(everyThird, 2)}
	faults, _ := Rare(p, history.Choice{}, p.Many, 6)
	expectNames(t, faults, "rare work, ", "before request 2 of 2 to db", "after request 2 of 2 to db")
}

func TestGroupThatMissesMessagesGetsNoFurtherFault(t *testing.T) {
	now := Situation{Profile: profileOf(nil), Filtered: true}
	if got := now.Impossible(Malformed(now.Profile)[0].Injection); got != history.Filtered {
		t.Errorf("the reason is %q, want %q", got, history.Filtered)
	}
}

func TestOverlappingHandlersAreNoRareWork(t *testing.T) {
	const messages = 120
	var sample moment.Line
	for i := range messages / 2 {
		pair := handler("INSERT", "INSERT", "COMMIT", "COMMIT")
		pair[1].Numbers, pair[2].Numbers = []string{strconv.Itoa(2 * i)}, []string{strconv.Itoa(2*i + 1)}
		sample = append(sample, pair...)
	}
	faults, _ := Rare(profileOf(handler("INSERT", "COMMIT")), history.Choice{}, sample, messages)
	expectNames(t, faults, "")
}

func TestSecondKillSparesTheUsualWrites(t *testing.T) {
	start := handler("CREATE TABLE")[1:2]
	recovery := func(name string, l moment.Line, starting int) Recovery {
		r := Recovery{Line: l, Starting: starting}
		r.Fault.Name = name
		return r
	}
	faults, mended := SecondKills(profileOf(handler("INSERT")), []moment.Line{start}, []Recovery{
		recovery("a", slices.Concat(start, handler("INSERT")), 1),
		recovery("b", handler("CREATE TABLE", "UPDATE inbox")[1:3], 2),
	})
	expectNames(t, faults, "", "b, then before UPDATE inbox")
	expectNames(t, mended, "", "b")
}

func TestLoopsThatOverlapAreNoRareWork(t *testing.T) {
	const messages = 120
	sampleOf := func(owners ...int) (sample moment.Line) {
		for first := 0; first < messages; first += 2 {
			pair, next := slices.Concat(handler("INSERT"), handler("INSERT", "INSERT", "INSERT")), owners
			for i, m := range pair {
				if m.Verb == moment.Send {
					pair[i].About, next = []string{strconv.Itoa(first + next[0])}, next[1:]
				}
			}
			sample = append(sample, pair...)
		}
		return sample
	}
	p := profileOf(handler("INSERT", "INSERT"))
	faults, _ := Rare(p, history.Choice{}, sampleOf(0, 0, 1, 1), messages)
	expectNames(t, faults, "")
	if faults, _ = Rare(p, history.Choice{}, sampleOf(0, 1, 1, 1), messages); len(faults) == 0 {
		t.Error("the third write of every second message gets no fault")
	}
}
