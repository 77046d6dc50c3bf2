package plan

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// inBatchesOf returns the line of a program that inserts each batch in one transaction, and then writes a summary for
// each of its messages.
func inBatchesOf(sizes ...int) (l moment.Line) {
	sent := 0
	for _, size := range sizes {
		var batch []string
		for range size {
			sent++
			batch = append(batch, fmt.Sprint(sent))
			l = append(l, moment.Moment{Verb: moment.Delivery, Numbers: batch[len(batch)-1:]})
		}
		request := func(name string, about []string) moment.Moment {
			return moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Thread: 1, Text: name, Operation: name, About: about}
		}
		for i := range batch {
			insert := request("INSERT INTO orders", batch[:i+1])
			insert.Numbers, insert.InTransaction, insert.Undoable = batch[i:i+1], true, true
			l = append(l, insert)
		}
		l = append(l, request("COMMIT", batch))
		l = append(l, slices.Repeat(moment.Line{{Verb: "write", Target: "summary", Thread: 1}}, size)...)
		l = append(l, moment.Moment{Verb: moment.Ack, Numbers: batch})
	}
	return l
}

func faultsInBatchesOf(sizes ...int) map[string]Fault {
	faults, _ := InBatches(&history.Profile{One: inBatchesOf(1), Many: inBatchesOf(sizes...)}, history.Choice{})
	byName := map[string]Fault{}
	for _, f := range faults {
		byName[f.Name] = f
	}
	return byName
}

func TestAnErrorStrikesAStatementThatFollowsAnotherMessage(t *testing.T) {
	for nth, sizes := range map[int][]int{4: {6}, 5: {3, 3}} {
		faults := faultsInBatchesOf(sizes...)
		if f := faults["deadlock at INSERT INTO orders, amid six messages"]; f.Halt.Nth != nth || f.Messages != 6 {
			t.Errorf("with batches of %v, the faults are %+v", sizes, faults)
		}
	}
}

func TestTheLastMessageOfABatchGetsTheCrashes(t *testing.T) {
	faults := faultsInBatchesOf(6)
	if _, planned := faults["six messages, before write summary (no. 6)"]; !planned {
		t.Errorf("the faults are %+v", faults)
	}
}

func TestOneMessageAtATimeNeedsNoFaultsOfABatch(t *testing.T) {
	if faults := faultsInBatchesOf(1, 1, 1, 1, 1, 1); len(faults) > 0 {
		t.Errorf("the faults are %+v", faults)
	}
}
