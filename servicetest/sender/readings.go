package sender

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
)

// reading is a time in a request.
type reading struct {
	form  string
	at    time.Time
	tick  time.Duration          // its precision
	write func(time.Time) string // in the same form and length
}

// period is a span of time on the command's clock.
type period struct{ from, to time.Time }

func (p period) holds(r *reading) bool { return r.at.Add(r.tick).After(p.from) && !r.at.After(p.to) }

var (
	decimalTime  = lazy.Regexp(`\d{10,}(\.\d+)?`)
	calendarTime = lazy.Regexp(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d{1,9})?`)
)

// readingsIn finds the times that lie within a period. An expiry or an ETA lies after it, and so stays a difference
// between two takes.
func readingsIn(request string, during period) (found values) {
	add := func(text string, candidates ...*reading) {
		if i := slices.IndexFunc(candidates, during.holds); i >= 0 {
			found = append(found, value{text: text, reading: candidates[i]})
		}
	}
	for _, text := range decimalTime().FindAllString(request, -1) {
		add(text, asDecimal(text))
	}
	for _, text := range calendarTime().FindAllString(request, -1) {
		add(text, asCalendar(text, time.UTC), asCalendar(text, time.Local))
	}
	const word = 8
	for i := 0; i+word <= len(request); i++ {
		add(request[i:i+word], asBinary(binary.BigEndian.Uint64([]byte(request[i:i+word])))...)
	}
	return found
}

// asDecimal reads a Unix time in any unit.
func asDecimal(text string) *reading {
	const digitsOfNanoseconds = 19
	whole, fraction, _ := strings.Cut(text, ".")
	digits := len(whole) + len(fraction)
	padding := strings.Repeat("0", max(digits, digitsOfNanoseconds))
	nanoseconds, _ := strconv.ParseInt((whole + fraction + padding)[:digitsOfNanoseconds], 10, 64) // too large for any period
	return &reading{
		form: fmt.Sprint(len(whole), " digits"), at: time.Unix(0, nanoseconds), tick: tickOf(digitsOfNanoseconds - digits),
		write: func(t time.Time) string {
			all := fmt.Sprint(t.UnixNano()) + padding
			return strings.TrimSuffix(all[:len(whole)]+"."+all[len(whole):digits], ".")
		},
	}
}

// asCalendar reads a date with a time of day.
func asCalendar(text string, zone *time.Location) *reading {
	const digitsOfFraction = 9
	layout := time.DateOnly + text[len(time.DateOnly):][:1] + time.TimeOnly
	_, fraction, _ := strings.Cut(text, ".")
	if fraction != "" {
		layout += "." + strings.Repeat("0", len(fraction))
	}
	at, _ := time.ParseInLocation(layout, text, zone) // too early for any period
	return &reading{
		form: "a date in " + zone.String(), at: at, tick: tickOf(digitsOfFraction - len(fraction)),
		write: func(t time.Time) string { return t.In(zone).Format(layout) },
	}
}

// asBinary reads eight bytes as whole milliseconds, which MessagePack holds in an integer or in a float.
func asBinary(bits uint64) []*reading {
	in := func(form string, milliseconds int64, encode func(int64) uint64) *reading {
		write := func(t time.Time) string { return string(binary.BigEndian.AppendUint64(nil, encode(t.UnixMilli()))) }
		return &reading{form: form, at: time.UnixMilli(milliseconds), tick: time.Millisecond, write: write}
	}
	return []*reading{
		in("an integer", int64(bits), func(n int64) uint64 { return uint64(n) }),
		in("a float", int64(math.Float64frombits(bits)), func(n int64) uint64 { return math.Float64bits(float64(n)) }),
	}
}

// tickOf returns the precision of a time in nanoseconds that lacks its last digits.
func tickOf(lacking int) time.Duration { return time.Duration(math.Pow10(max(0, lacking))) }
