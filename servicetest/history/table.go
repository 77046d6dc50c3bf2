package history

import "slices"

// Table is the account behind SAFE. It has a row for each step that the program has made for a message without a fault,
// and a cell for each hazard that can strike at a step.
type Table []Row

// Row is a step with its cells.
type Row struct {
	Step     string   `json:"step"`
	Occasion Occasion `json:"occasion,omitempty" jsonschema:"first message, batch or rare work; empty if every message has the step"`
	Position int      `json:"position" jsonschema:"in the line of the message, or -1"`
	Line     string   `json:"line,omitempty" jsonschema:"FILE:LINE in the user's code, if mqlab has looked for it"`

	Crash     Cell `json:"crash"`
	Error     Cell `json:"error"`
	Outage    Cell `json:"outage"`
	Instances Cell `json:"instances"`
}

// Occasion says when the program makes a step.
type Occasion = Word

// The occasions.
const (
	EachMessage  Occasion = ""
	FirstMessage Occasion = "first message"
	InBatch      Occasion = "batch"
	RareWork     Occasion = "rare work"
)

// Name tells a row from the others.
func (r *Row) Name() string {
	if r.Occasion == EachMessage {
		return r.Step
	}
	return string(r.Occasion) + ", " + r.Step
}

// Columns names the hazards in the order of Cells.
func Columns() []string { return []string{"crash", "error", "outage", "second instance"} }

// Cells returns the cells of a row.
func (r *Row) Cells() []*Cell { return []*Cell{&r.Crash, &r.Error, &r.Outage, &r.Instances} }

// Cell is the evidence about one hazard at one step.
type Cell struct {
	State CellState `json:"state" jsonschema:"cleared, impossible, condition, failed, unseen, untried or empty"`
	Fault string    `json:"fault,omitempty" jsonschema:"the fault whose result this is"`
	Why   string    `json:"why,omitempty" jsonschema:"the rule by which no fault or another fault is enough, or why the cell is not cleared"`
}

// CellState is the content of a cell.
type CellState = Word

// The states of a cell. SAFE allows only the first three.
const (
	Cleared     CellState = "cleared"    // a fault has struck, and nothing has differed
	Impossible  CellState = "impossible" // the hazard cannot strike there
	Conditional CellState = "condition"  // the fault has failed under a hazard that is assumed away
	Failed      CellState = "failed"
	Unseen      CellState = "unseen"  // the comparison would not notice the loss of the step, so the step has a gap
	Untried     CellState = "untried" // a finding says why the fault was left out or is undecided
	Empty       CellState = "empty"   // nothing else says that the evidence is missing
)

// EmptyColumns names the hazards of a row's empty cells.
func (r *Row) EmptyColumns() (hazards []string) {
	for i, c := range r.Cells() {
		if c.State == Empty {
			hazards = append(hazards, Columns()[i])
		}
	}
	return hazards
}

// Incomplete returns the rows with an empty cell.
func (t Table) Incomplete() Table {
	return slices.DeleteFunc(slices.Clone(t), func(r Row) bool { return r.EmptyColumns() == nil })
}

// Join returns the table of a split test. Each cell comes from the part that has tried it. It is empty if that part has
// not seen the step.
func Join(parts ...Table) (whole Table) {
	for _, row := range slices.Concat(parts...) {
		i := slices.IndexFunc(whole, func(known Row) bool { return known.Name() == row.Name() })
		if i < 0 {
			whole = append(whole, row)
			continue
		}
		for column, c := range whole[i].Cells() {
			if c.Why == LeftOutBySplit || row.Cells()[column].State == Empty {
				*c = *row.Cells()[column]
			}
		}
	}
	for i := range whole {
		for _, c := range whole[i].Cells() {
			if c.Why == LeftOutBySplit {
				c.State, c.Why = Empty, "the part that has this fault has not seen the step"
			}
		}
	}
	return whole
}

// Sequel says what a program has asked of a server or a file after an error there, until it had finished with its message.
type Sequel = Word

// The sequels.
const (
	NothingMore Sequel = "nothing more"
	AskedOn     Sequel = "other requests"
	TriedAgain  Sequel = "the same again" // so a library or a loop may have absorbed the error
)
