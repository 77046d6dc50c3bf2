package testreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/report"
)

// This file shortens the rows of a comparison.

const andSoOn = "and so on"

// folded shows each series of equal attempts once, with their number. That is unknown if the program never stopped.
func folded(rows []report.Row, isEndless bool) (kept []report.Row) {
	for len(rows) > 0 {
		length, times := series(rows)
		kept = append(kept, rows[:length]...)
		if times == 1 {
			rows = rows[length:]
			continue
		}
		end := length * times
		for end < len(rows) && repeats(rows[end-length], rows[end]) { // the last round may be cut short
			end++
		}
		rows = rows[end:]
		switch last := &kept[len(kept)-1]; {
		case isEndless && !slices.ContainsFunc(rows, func(r report.Row) bool { return r.Right != "" }): // the last series
			kept = withEvent(kept, andSoOn)
		case length > 1:
			kept = withEvent(kept, fmt.Sprintf("%s, for %d rounds", andSoOn, times))
		case last.Event != "":
			last.Event += fmt.Sprintf(" (%d times)", times)
		default:
			last.Right += fmt.Sprintf(" (%d times)", times)
		}
	}
	return kept
}

// repeats reports whether two rows are equal, and show no step of the path.
func repeats(a, b report.Row) bool { return a.Left == "" && fmt.Sprint(a) == fmt.Sprint(b) }

// series returns the length of the first few rows if they repeat, and how often they come.
func series(rows []report.Row) (length, times int) {
	for length = 1; 2*length <= len(rows); length++ {
		times = 1
		for (times+1)*length <= len(rows) && slices.EqualFunc(rows[:length], rows[times*length:][:length], repeats) {
			times++
		}
		if times > 1 {
			return length, times
		}
	}
	return 1, 1
}

// joined lets the events in a row share a line, unless one of them would stand there twice.
func joined(rows []report.Row) (kept []report.Row) {
	happens := func(r report.Row) bool { return r.Event != "" && !strings.HasPrefix(r.Event, andSoOn) }
	var events []string // of the last row that was kept
	for _, r := range rows {
		switch {
		case !happens(r):
			kept, events = append(kept, r), nil
		case events == nil, slices.Contains(events, r.Event):
			kept, events = append(kept, r), strings.Split(r.Event, "; ")
		default:
			events = append(events, strings.Split(r.Event, "; ")...)
			kept[len(kept)-1].Event = strings.Join(events, "; ")
		}
	}
	return kept
}

func oneSided(r report.Row) bool { return r.Left == "" || r.Right == "" }

// abridged cuts the rows that are far from any difference, and the middle of a long series of attempts.
func abridged(rows []report.Row) (kept []report.Row) {
	const few, context, most = 12, 2, 24
	matters := func(r report.Row) bool { return r.Differs || r.Event != "" || oneSided(r) }
	if len(rows) <= few {
		return rows
	}
	cut, cutting := report.Row{Event: report.Cut}, false
	for i, r := range rows {
		switch {
		case slices.ContainsFunc(rows[max(0, i-context):min(len(rows), i+context+1)], matters):
			kept, cutting = append(kept, r), false
		case !cutting:
			kept, cutting = append(kept, cut), true
		}
	}
	if len(kept) > most {
		return slices.Replace(kept, most*2/3, len(kept)-most/3+1, cut)
	}
	return kept
}
