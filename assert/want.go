package assert

import (
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/labs/source"
)

// Want is what an assertion claims: Value, or with Not anything but Value, or a
// number between Min and Max.
type Want struct {
	Value    any // as Result.Value; nil when Min or Max is set
	Not      bool
	Min, Max *int64
}

// Balance is what became of the business keys that were produced. The empty
// one is even: each key was done once, or is still queued. Dead letters do not make
// it uneven: somebody has them.
type Balance struct {
	Lost    []string `json:"lost,omitempty"`    // produced, and nowhere to be found
	Doubled []string `json:"doubled,omitempty"` // done more than once
	Phantom []string `json:"phantom,omitempty"` // done, though nobody produced it
	Dead    []string `json:"dead,omitempty"`    // given up: a dead letter, and not done
}

// String is `even`, or such as `lost order-1001; doubled order-1002,order-1003`.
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

// Holds reports whether a measure's value is the wanted one.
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

// String is the want as a report shows it: 3, 1,2,3, not 0, 3..5, at least 3.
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

// number reads a number, also one that stands in a log line as text.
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

// show writes a value on one line, whatever it came from.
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

// shape is the sort of value that a measure finds, and with it what may be wanted of it.
type shape int

const (
	aCount   shape = iota // a number from 0
	anExit                // 0 to 255
	aNumber               // any whole number
	aFigure               // a whole number, or none
	aWord                 // the text of a value in a line
	aList                 // several of them
	aBalance              // even, or who was lost, doubled, a phantom or dead
)

// bounds of a number of this shape.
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
	return [...]string{"a number from 0", "an exit code from 0 to 255", "a whole number", "a whole number or none",
		"a text, a number, or true or false", "a list", "even, or a mapping with lost, doubled, phantom, dead"}[s]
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
	switch {
	case len(n.Entries) == 0:
		d.At(n.Place, "want is empty")
	case w.Not && len(n.Entries) > 1:
		d.At(n.Place, "want has either not, or min and max")
	case w.Min != nil && w.Max != nil && *w.Min > *w.Max:
		d.At(n.Place, "nothing is at least %d and at most %d", *w.Min, *w.Max)
	}
	return w
}

// limit reads a bound. One that every value keeps is refused: it claims nothing.
func (d *decoder) limit(n source.Node, s shape, least bool) *int64 {
	if n.Kind != source.Number || !n.Whole {
		d.At(n.Place, "expected a whole number, not %s", n.What())
		return nil
	}
	low, high := s.bounds()
	if least && low == 0 && n.Number <= low || !least && (n.Number < low || high == 255 && n.Number >= high) {
		d.At(n.Place, "a bound of %d says nothing about %s", n.Number, s)
	}
	return &n.Number
}

func (d *decoder) value(n source.Node, s shape) any {
	low, high := s.bounds()
	switch {
	case s == aList && n.Kind == source.List:
		list := []string{}
		for _, item := range n.Items {
			list = append(list, d.scalar(item))
		}
		return list
	case s == aWord && n.Scalar():
		return d.scalar(n)
	case s == aFigure && n.Kind == source.Text && n.Text == "none":
		return n.Text
	case s <= aFigure && n.Kind == source.Number && n.Whole && n.Number >= low && n.Number <= high:
		return n.Number
	}
	what := n.What()
	if n.Kind == source.Number {
		what = n.Text
	}
	d.At(n.Place, "want is %s here, not %s", s, what)
	return nil
}

func (d *decoder) balance(n source.Node) Balance {
	var b Balance
	if n.Kind == source.Text && n.Text == "even" {
		return b
	}
	if n.Kind != source.Map || len(n.Entries) == 0 {
		d.At(n.Place, "want is %s here, not %s", aBalance, n.What())
		return b
	}
	d.mapping(n,
		field{"lost", false, func(v source.Node) { b.Lost = d.names(v, "messages", d.owed) }},
		field{"doubled", false, func(v source.Node) { b.Doubled = d.names(v, "messages", d.owed) }},
		field{"dead", false, func(v source.Node) { b.Dead = d.dead(v) }},
		field{"phantom", false, func(v source.Node) { b.Phantom = d.names(v, "business keys", d.scalar) }}) // it may be a key of no fixture
	for _, list := range [][]string{b.Lost, b.Doubled, b.Phantom, b.Dead} {
		slices.Sort(list)
	}
	return b
}

func (d *decoder) dead(n source.Node) []string {
	if d.sc.Destination.DLQ == nil {
		d.At(n.Place, "nothing can be dead here: the destination has no dlq")
	}
	return d.names(n, "messages", d.owed)
}

// owed reads the name of a fixture, or of the work that one asks for.
func (d *decoder) owed(n source.Node) string {
	work := map[string]string{}
	for name, f := range d.lab.Fixtures {
		of := d.lab.Work(f.Envelope.MessageID, f.Envelope.AggregateID)
		work[name], work[of] = of, of
	}
	return work[d.oneOf(n, "message of this lab", slices.Sorted(maps.Keys(work)))]
}
