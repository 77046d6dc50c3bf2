package plan

import (
	"regexp"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// AfterChecks returns the writes before the ack, and those after the delivery that may follow a
// duplicate check.
func AfterChecks(p *history.Profile) (steps moment.Line, points []int) {
	if p.Subscription.AutoAck { // no message comes again
		return nil, nil
	}
	line := OwnWork(p)
	delivery := line.Index(moment.Delivery)
	if delivery < 0 {
		return nil, nil
	}
	if ack := line.Index(moment.Ack); ack > delivery {
		line = line[:ack]
	}
	earlier := len(Counted(line[:delivery], fault.Pause)) // the writes for a request
	_, own := MayFollowChecks(line[delivery:])
	for _, i := range own {
		points = append(points, earlier+i)
	}
	return Counted(line, fault.Pause), points
}

// MayFollowChecks returns the writes of a line, and those that may follow a duplicate check: the first change, the first
// change of each file, and each change after a request that may be a query. Under TLS that is every request.
func MayFollowChecks(line moment.Line) (steps moment.Line, points []int) {
	steps = Counted(line, fault.Pause)
	checked := true // by a read of a file, which mqlab does not see
	written := map[string]bool{}
	for _, i := range where(steps, checksOrWrites) {
		if file := moment.General(steps[i].Database()); writesFile(steps[i]) && !scratch(steps[i]) && !written[file] {
			checked, written[file] = true, true
		}
		if checked && steps[i].Changes() {
			points = append(points, i)
		}
		checked = mayCheck(steps[i])
	}
	return steps, points
}

func checksOrWrites(m moment.Moment) bool {
	if m.Rest || m.Commits() { // only completes an earlier step
		return false
	}
	return !units.Incidental(m) && !m.Upkeep
}

// plainWrite matches a request that is no check.
var plainWrite = regexp.MustCompile(`(?i)^(INSERT|UPDATE|DELETE|PUT|POST|PATCH)\b`)

func mayCheck(m moment.Moment) bool {
	if m.Verb != moment.Send {
		return false
	}
	// A write inside a transaction holds its locks, so the next statement offers no new race.
	if m.InTransaction && plainWrite.MatchString(m.Operation) {
		return false
	}
	return !plainWrite.MatchString(m.Text)
}
