package assert

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/scenario/source"
)

// Want is the expected value: Value, anything but Value if Not is set, or a number between Min and
// Max.
type Want struct {
	Value    any // int64, string, []string or Balance; nil if Min or Max is set
	Not      bool
	Min, Max *int64
}

// Balance is the result of the delivery check. The zero value means that each business key was
// handled exactly once or is still queued. Dead letters do not fail an exactly-once check, because
// the broker still has them.
type Balance struct {
	Lost    []string `json:"lost,omitempty"`    // produced, and nowhere to be found
	Doubled []string `json:"doubled,omitempty"` // done more than once
	Phantom []string `json:"phantom,omitempty"` // done, but never produced or rolled back
	Dead    []string `json:"dead,omitempty"`    // dead-lettered and not done
}

// String returns `even`, or text like `lost order-1001; doubled order-1002,order-1003`. Pipelines
// read these words, so they must not change.
func (b Balance) String() string {
	var parts []string
	for _, p := range []struct {
		name string
		keys []string
	}{{"lost", b.Lost}, {"doubled", b.Doubled}, {"phantom", b.Phantom}, {"dead", b.Dead}} {
		if len(p.keys) > 0 {
			parts = append(parts, p.name+" "+strings.Join(p.keys, ","))
		}
	}
	if len(parts) == 0 {
		return "even"
	}
	return strings.Join(parts, "; ")
}

// Holds reports whether a measured value satisfies w.
func (w Want) Holds(v any) bool {
	if w.Min != nil || w.Max != nil {
		n, ok := number(v)
		return ok && (w.Min == nil || n >= *w.Min) && (w.Max == nil || n <= *w.Max)
	}
	if b, ok := v.(Balance); ok && reflect.DeepEqual(w.Value, Balance{}) {
		b.Dead = nil
		v = b
	}
	return reflect.DeepEqual(v, w.Value) != w.Not
}

// String formats w for a report: `3`, `1,2,3`, `not 0`, `3..5` or `at least 3`.
func (w Want) String() string {
	switch {
	case w.Min != nil && w.Max != nil:
		return fmt.Sprintf("%d..%d", *w.Min, *w.Max)
	case w.Min != nil:
		return fmt.Sprintf("at least %d", *w.Min)
	case w.Max != nil:
		return fmt.Sprintf("at most %d", *w.Max)
	case w.Not:
		return "not " + show(w.Value)
	}
	return show(w.Value)
}

// number converts an int64 or a decimal string.
func number(v any) (int64, bool) {
	switch n := v.(type) {
	case int64:
		return n, true
	case string:
		i, err := strconv.ParseInt(n, 10, 64)
		return i, err == nil
	}
	return 0, false
}

// show formats any value on a single line.
func show(v any) string {
	s := ""
	switch v := v.(type) {
	case nil:
		return ""
	case []string:
		if len(v) == 0 {
			return "(none)"
		}
		s = strings.Join(v, ",")
	default:
		s = fmt.Sprint(v)
	}
	if source.Printable(s, '?') != s {
		return strconv.Quote(s)
	}
	return s
}

// shape is the type of a measured value and determines the valid forms of `want`.
type shape int

const (
	aCount   shape = iota // a number from 0
	anExit                // 0 to 255
	aNumber               // any whole number
	aFigure               // a whole number, or none
	aWord                 // the text of a value in a line
	aList                 // a list of words
	aBalance              // the result of a delivery check
)

// bounds returns the range of a number of this shape.
func (s shape) bounds() (low, high int64) {
	switch s {
	case aCount:
		return 0, math.MaxInt64
	case anExit:
		return 0, 255
	}
	return math.MinInt64, math.MaxInt64
}

func (s shape) String() string {
	return [...]string{
		aCount:   "a non-negative number",
		anExit:   "an exit code from 0 to 255",
		aNumber:  "a whole number",
		aFigure:  "a whole number or none",
		aWord:    "a string, a number, or true or false",
		aList:    "a list",
		aBalance: "exactly-once (or even), or a mapping with lost, duplicated (or doubled), phantom, dead",
	}[s]
}

func (d *decoder) want(n source.Node, s shape) Want {
	if s == aBalance {
		return Want{Value: d.balance(n)}
	}
	if n.Kind != source.Map {
		return Want{Value: d.value(n, s)}
	}
	var w Want
	fields := []field{
		{"min", false, func(v source.Node) { w.Min = d.limit(v, s, true) }},
		{"max", false, func(v source.Node) { w.Max = d.limit(v, s, false) }},
		{"not", false, func(v source.Node) { w.Not, w.Value = true, d.value(v, s) }},
	}
	if s == aList {
		fields = fields[2:]
	}
	d.mapping(n, fields...)
	emptyRange := w.Min != nil && w.Max != nil && *w.Min > *w.Max
	switch {
	case len(n.Entries) == 0:
		d.At(n.Place, "want is empty")
	case w.Not && len(n.Entries) > 1:
		d.At(n.Place, "`not` cannot be combined with min or max")
	case emptyRange:
		d.At(n.Place, "nothing is at least %d and at most %d", *w.Min, *w.Max)
	}
	return w
}

// limit reads a bound, and rejects a bound that gives the same result for every value.
func (d *decoder) limit(n source.Node, s shape, least bool) *int64 {
	if n.Kind != source.Number || !n.Whole {
		d.At(n.Place, "expected a whole number, not %s", n.What())
		return nil
	}
	low, high := s.bounds()
	useless := n.Number < low || high == 255 && n.Number >= high
	if least {
		useless = low == 0 && n.Number <= low
	}
	if useless {
		d.At(n.Place, "a bound of %d says nothing about %s", n.Number, s)
	}
	return &n.Number
}

func (d *decoder) value(n source.Node, s shape) any {
	low, high := s.bounds()
	isNone := n.Kind == source.Text && n.Text == "none"
	inRange := n.Kind == source.Number && n.Whole && n.Number >= low && n.Number <= high
	switch {
	case s == aList && n.Kind == source.List:
		list := []string{}
		for _, item := range n.Items {
			list = append(list, d.scalar(item))
		}
		return list
	case s == aWord && n.Scalar():
		return d.scalar(n)
	case s == aFigure && isNone:
		return n.Text
	case s <= aFigure && inRange:
		return n.Number
	}
	what := n.What()
	if n.Kind == source.Number {
		what = n.Text
	}
	d.At(n.Place, "want must be %s here, not %s", s, what)
	return nil
}

func (d *decoder) balance(n source.Node) Balance {
	var b Balance
	if n.Kind == source.Text && slices.Contains([]string{"exactly-once", "even"}, n.Text) {
		return b
	}
	if n.Kind != source.Map || len(n.Entries) == 0 {
		d.At(n.Place, "want must be %s here, not %s", aBalance, n.What())
		return b
	}
	if n.Get("duplicated") != nil && n.Get("doubled") != nil {
		d.At(n.Place, "duplicated and doubled mean the same: use only duplicated")
	}
	duplicated := func(v source.Node) { b.Doubled = d.names(v, "messages", d.workName) }
	d.mapping(n,
		field{"lost", false, func(v source.Node) { b.Lost = d.names(v, "messages", d.workName) }},
		field{"duplicated", false, duplicated},
		field{"doubled", false, duplicated},
		field{"dead", false, func(v source.Node) { b.Dead = d.dead(v) }},
		field{"phantom", false, func(v source.Node) { b.Phantom = d.names(v, "business keys", d.scalar) }}) // a phantom need not be a fixture
	for _, list := range [][]string{b.Lost, b.Doubled, b.Phantom, b.Dead} {
		slices.Sort(list)
	}
	return b
}

func (d *decoder) dead(n source.Node) []string {
	if d.sc.Destination.DLQ == nil {
		d.At(n.Place, "dead requires a destination with a dlq")
	}
	return d.names(n, "messages", d.workName)
}

// workName reads the name of a fixture or unit of work, and returns the name of the work.
func (d *decoder) workName(n source.Node) string {
	work := map[string]string{}
	for name, f := range d.lab.Fixtures {
		of := d.lab.Work(f.Envelope.MessageID, f.Envelope.AggregateID)
		work[name], work[of] = of, of
	}
	return work[d.oneOf(n, "message of this lab", slices.Sorted(maps.Keys(work)))]
}
