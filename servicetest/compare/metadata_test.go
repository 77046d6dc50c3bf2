package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// published returns a run with events that have the same body. Each word is an event, such as key=a,type=created.
// $r is another word in each run.
func published(n int, events string) *Changes {
	o := run(n)
	for event := range strings.FieldsSeq(strings.ReplaceAll(events, "$r", strings.Repeat("x", n))) {
		fields := map[string]string{}
		for field := range strings.SplitSeq(event, ",") {
			name, value, _ := strings.Cut(field, "=")
			fields[name] = value
		}
		s, to := message.New("", []byte(fields["key"]), nil), "out"+fields["to"]
		s.Tag = fields["tag"]
		s.Headers = slices.DeleteFunc(message.FieldsOf(fields), func(f message.Field) bool {
			return slices.Contains([]string{"key", "tag", "to"}, f.Name)
		})
		o.Tables.Add(TableID{Name: history.EventsTo + "out"}, Table{
			Kind: scenario.ProbeSent, Repeats: true, After: []store.Row{RowOf([]byte(first))}, Metadata: []Metadata{MetadataOf(to, s)},
		})
	}
	return o
}

func TestMetadataOfEvents(t *testing.T) {
	t.Parallel()
	const missing = "an event to out is missing: the one whose "
	for name, c := range map[string]struct{ usual, got, want string }{
		"repeated":                   {"key=a,type=created", "key=a,type=created key=a,type=created", ""},
		"in another order":           {"key=a key=b", "key=b key=a", ""},
		"random values":              {"key=$r,trace=$r", "key=$r,trace=$r key=y,trace=y", ""},
		"a count of attempts":        {"attempt=1", "attempt=2", "-? the header attempt of"},
		"a header that is new":       {"type=created", "type=created,x-death=rejected", ""},
		"another tag":                {"tag=created", "tag=updated", "- the tag of the events to out is updated, not created"},
		"a further tag":              {"tag=created", "tag=created tag=updated", "+ out has got an event"},
		"no key":                     {"key=a", "key=", "- the key of the events to out is"},
		"another message's key":      {"key=" + first, "key=" + second, "- the key of"},
		"another number in a key":    {"key=k1", "key=k2", "-? the key of"},
		"another binary key":         {"key=\x00\x01", "key=\x00\x02", "-? the key of the events to out is binary"},
		"another header":             {"type=created", "type=updated", "-? the header type of the events to out is updated, not created"},
		"lost behind a repetition":   {"key=buyer key=seller", "key=buyer key=buyer", "- " + missing + "key is seller"},
		"one of two types is lost":   {"type=paid type=shipped", "type=paid", "- " + missing + "header type is shipped"},
		"a type behind a repetition": {"type=paid type=shipped", "type=paid type=paid", "- " + missing + "header type is shipped"},
		"one of two shops is lost":   {"to=.1 to=.2", "to=.1", "- " + missing + "destination is out.2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := noNoise().Learn(published(1, c.usual), published(2, c.usual), Variation{})
			got := describe(n.Compare(published(3, c.usual), published(4, c.got), nil))
			if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") || n.Gaps != nil {
				t.Errorf("got %q with the gaps %v, want %q", got, n.Gaps, c.want)
			}
		})
	}
}

func TestAHeaderCanBeIgnoredByThePlaceOfItsDifference(t *testing.T) {
	t.Parallel()
	const usual = "again=no,trace=$r"
	plain, got := published(1, usual), published(3, "again=yes")
	n := noNoise().Learn(plain, published(2, usual), Variation{})
	if masks := fmt.Sprint(n.Masks()); masks != "[the header trace of the events to out differs from run to run]" {
		t.Errorf("the masks are %s", masks)
	}
	if found := n.Compare(plain, got, nil); len(found) != 1 || found[0].Place != "out.again" {
		t.Errorf("the differences are %v", found)
	}
	n.Exempt = func(_ TableID, column string) bool { return column == "again" }
	if found := n.Compare(plain, got, nil); found != nil {
		t.Errorf("the ignored header gives %q", describe(found))
	}
}

func TestHeadersOfCalls(t *testing.T) {
	t.Parallel()
	called := func(n int, account string) *Changes {
		o := run(n)
		headers := HeadersOf(map[string]string{"line": "POST /", "h account": account, "h trace": fmt.Sprint(n)}, "h ")
		o.Tables.Add(TableID{Name: "bank"}, Table{Kind: scenario.ProbeMock, After: []store.Row{RowOf([]byte(first))}, Metadata: []Metadata{headers}})
		return o
	}
	n := noNoise().Learn(called(1, "shop"), called(2, "shop"), Variation{})
	if found := n.Compare(called(3, "shop"), called(4, "shop"), nil); len(found) > 0 {
		t.Errorf("a header that differs in each run is compared: %v", found)
	}
	found := n.Compare(called(3, "shop"), called(4, "hunter2"), nil)
	if len(found) != 1 || found[0].Weight != Doubtful || found[0].Place != "bank.account" || strings.Contains(fmt.Sprint(found), "hunter2") {
		t.Errorf("another account gives %+v", found)
	}
}
