package page

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/report/timeline"
)

// chart is the drawing of timelines: a column for each run, and a row for each event.
type chart struct {
	Columns []column
	Rows    []row
}

type column struct {
	Name   string
	Lanes  []string
	Result label
	rows   map[string]string // row IDs by the place of the log line
}

type row struct {
	ID    string
	Cells []cell
}

// cell is an event in a column. A cell without text stands beside an event of another run.
type cell struct {
	timeline.Event
	Column     string // the column's name, if there are several columns
	Lanes      int
	Left, Span int     // the lanes of the arrow; Span is 0 for a dot
	Rails      []class // by lane: a rail for a living party, a bar for a step with a message in hand
	Squares    []class // the broker's messages
	Classes    []class
	Omitted    int // the cell stands for this many events
	Differs    bool
	Line       int // of the design's code; 0 if the event has none
	LineID     string

	key string // equal for the events that belong into the same row
}

// newChart draws at most limit events of each run. Row IDs begin with prefix.
func newChart(prefix string, limit int, runs []Run, names []string) *chart {
	c := &chart{}
	var table [][]cell
	for i, r := range runs {
		events := slices.DeleteFunc(timeline.Events(r.Evidence.Moments, r.Lab, r.Driver), func(e timeline.Event) bool {
			return e.Kind == "row" && e.Message != "" // the result says the same
		})
		lanes, focus := lanesOf(events), focusOf(r, events)
		c.Columns = append(c.Columns, column{names[i], lanes, resultOf(r), map[string]string{}})
		table = align(table, fold(locate(draw(events, lanes, focus), r), focus, limit), i)
	}
	for n, cells := range table {
		id := fmt.Sprint(prefix, n+1)
		for i, col := range c.Columns {
			cells[i].Lanes, col.rows[cells[i].Place] = len(col.Lanes), id
			cells[i].Differs = cells[i].Text != cells[0].Text
			if len(runs) > 1 {
				cells[i].Column = col.Name
			}
		}
		c.Rows = append(c.Rows, row{id, cells})
	}
	return c
}

func resultOf(r Run) label {
	return label{headline(r.Report), append(fates(r.Report), fate{Word: label{Class: odd}})[0].Word.Class}
}

// lanesOf orders the parties: senders with their own databases, the broker, receivers, and the places of the work.
func lanesOf(events []timeline.Event) []string {
	const sendersStore, sender, broker, receiver, store = 0, 1, 2, 3, 4
	lanes, rank := []string{timeline.Broker}, map[string]int{}
	for _, e := range events {
		for _, party := range []string{e.From, e.To} {
			if !slices.Contains(lanes, party) {
				lanes, rank[party] = append(lanes, party), receiver
			}
			if isPlace(party) {
				rank[party] = store
			}
		}
		if slices.Contains([]string{"confirmed", "produced", "unconfirmed", "half_stored", "returned"}, e.Kind) {
			rank[e.Step] = sender
		}
	}
	for _, e := range events {
		if rank[e.From] == sender && timeline.IsStore(e.To) && e.To != timeline.Database {
			rank[e.To] = sendersStore
		}
	}
	rank[timeline.Broker] = broker
	slices.SortStableFunc(lanes, func(a, b string) int { return rank[a] - rank[b] })
	return lanes
}

// isPlace reports whether a party is no process, and so lasts as long as the run.
func isPlace(party string) bool {
	return timeline.IsStore(party) || party == timeline.Broker || party == timeline.Service
}

// focusOf returns the message in question: a harmed message, or else the message that a fault
// struck, or else a message that came again, or else the first message.
func focusOf(r Run, events []timeline.Event) string {
	if all := fates(r.Report); len(all) > 0 && all[0].Word.Class != good {
		return all[0].Message
	}
	var struck, unusual, first string
	for _, e := range events {
		first = cmp.Or(first, e.Message)
		if e.Fault {
			struck = cmp.Or(struck, e.About)
		} else if e.Tone == timeline.Odd {
			unusual = cmp.Or(unusual, e.Message)
		}
	}
	return cmp.Or(struck, unusual, first)
}

// draw places the events on the lanes.
func draw(events []timeline.Event, lanes []string, focus string) (cells []cell) {
	first, last := map[string]int{}, map[string]int{} // positions from 1
	for i, e := range events {
		first[e.Step], last[e.Step] = cmp.Or(first[e.Step], i+1), i+1
	}
	for _, party := range lanes {
		if isPlace(party) {
			first[party], last[party] = 1, len(events)
		}
	}
	busy, number := map[string]bool{}, map[string]int{"": -1} // generated messages have other names in each run
	for i, e := range events {
		from, to := slices.Index(lanes, e.From), slices.Index(lanes, e.To)
		c := cell{Event: e, Left: min(from, to), Span: max(from-to, to-from), Squares: squares(e.Counters), Classes: classesOf(e, focus)}
		if to < from {
			c.Classes = append(c.Classes, "back")
		}
		busy[e.Step] = busy[e.Step] || e.Busy // the bar includes the ack
		c.Rails = make([]class, len(lanes))
		for lane, party := range lanes {
			if first[party] <= i+1 && i < last[party] {
				c.Rails[lane] = map[bool]class{false: "rail", true: "bar"}[busy[party]]
			}
		}
		busy[e.Step] = e.Busy
		number[e.Message] = cmp.Or(number[e.Message], len(number))
		c.key = keyOf(e, slices.Index(lanes, e.Step), number[e.Message])
		cells = append(cells, c)
	}
	return cells
}

// classesOf colours only faults, the message in question, and trouble.
func classesOf(e timeline.Event, focus string) []class {
	tone := map[timeline.Tone]class{timeline.Good: good, timeline.Odd: odd, timeline.Bad: bad}[e.Tone]
	if e.Kind == "acknowledged" || e.Kind == "duplicate_skipped" { // both are bad news if the work is missing
		tone = ""
	}
	switch {
	case e.Fault:
		return []class{"fault"}
	case e.About == focus:
		return []class{"focus", tone}
	case tone == good:
		return nil
	}
	return []class{tone}
}

// squares draws a few waiting and unacknowledged messages. Larger counts appear only as numbers.
func squares(counters timeline.Counters) (all []class) {
	const most = 8
	for _, c := range counters {
		shape := map[string]class{"ready": "full", "lag": "full", "unacknowledged": "hollow"}[c.Name]
		if shape != "" && c.Value != nil {
			all = append(all, slices.Repeat([]class{shape}, int(min(max(*c.Value, 0), most+1)))...)
		}
	}
	if len(all) > most {
		return nil
	}
	return all
}

// Who returns the lane on which the event happens.
func (c cell) Who() string {
	if timeline.IsStore(c.From) {
		return c.From
	}
	return c.Step
}

// Title returns the text of a fault with its subject. The text of a test's fault needs no subject.
func (c cell) Title() string {
	switch {
	case strings.HasPrefix(c.Text, "FAULT"):
		return c.Text
	case c.Kind == "act":
		return "mqlab " + c.Text
	}
	return c.Step + " " + c.Text
}
