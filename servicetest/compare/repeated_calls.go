package compare

import (
	"fmt"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// repeatsColumn lets the user accept the repeated calls to a mock, as in --ignore localhost:25.repeats.
const repeatsColumn = "repeats"

// RepeatedCalls returns a gap for each mock that gets the same call or mail twice for one message, without any fault.
// Every reference repeats it too, so no comparison would show that.
func (u Usual) RepeatedCalls() (gaps []history.Gap) {
	unkeyed := *u.End
	unkeyed.Tables = Tables{}
	for p, t := range u.End.Tables {
		if t.Kind == scenario.ProbeMock && !t.Repeats && !u.Exempt(p, repeatsColumn) {
			unkeyed.Tables[p] = Table{After: store.Without(t.After, t.Keyed)}
		}
	}
	s := u.stateOf(&unkeyed, &unkeyed)
	for _, p := range unkeyed.Tables.ids() {
		if r, times := mostRepeated(s.rows[p], len(u.End.Numbers)); times > 1 {
			why := fmt.Sprintf("without any fault, one message causes %d equal requests (%s)", times, u.Hide("request", r.Values["request"]))
			gaps = append(gaps, history.Gap{Place: p.with(repeatsColumn), Why: why, Differs: true})
		}
	}
	return gaps
}

// mostRepeated returns the row of which a message has the most copies. All messages share a row that names none.
func mostRepeated(rows []*row, messages int) (most *row, times int) {
	copies := byText(rows)
	for _, r := range rows {
		n := len(copies[r.text])
		if len(r.mentions) == 0 {
			n /= max(1, messages)
		}
		if n > times {
			most, times = r, n
		}
	}
	return most, times
}
