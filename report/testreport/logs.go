package testreport

import (
	"strconv"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// timelineLines returns the moments of a trial as the log lines of a lab.
func (t *Test) timelineLines(timeline *history.Timeline) (lines []evidence.LogLine) {
	numbers := map[string]int{}
	for _, m := range timeline.Moments {
		step, role := timeline.Step(m.Instance), scenario.RoleConsumer
		if m.Instance == 0 {
			role = scenario.RoleProducer
		}
		numbers[step]++
		lines = append(lines, t.line(step, role, numbers[step], m))
	}
	return lines
}

// mostRows bounds the lines for a message that a program has handled again and again.
const mostRows = 100

// probeLines returns the result of the last look as the log lines of a lab.
func (t *Test) probeLines(f *evidence.Finding) (lines []evidence.LogLine) {
	add := func(m history.Moment) {
		m.Time = t.History.Course.Ended
		lines = append(lines, t.line("look", "inspect", len(lines)+1, m))
	}
	total := 0
	for _, m := range f.Messages {
		total += m.Times
		for range min(m.Times, mostRows) {
			add(history.Moment{Status: "row", Message: m.ID})
		}
	}
	if f.Messages != nil {
		rows := history.Detail{Key: "business_rows", Value: strconv.Itoa(total)}
		add(history.Moment{Status: "snapshot", Details: []history.Detail{rows}})
	}
	return lines
}

func (t *Test) line(step, role string, number int, m history.Moment) evidence.LogLine {
	pairs := []scenario.Pair{
		{Key: "timestamp", Value: m.Time.UTC().Format("2006-01-02T15:04:05.000000000Z")},
		{Key: "level", Value: "INFO"},
		{Key: "service", Value: "order-service"},
		{Key: "product", Value: t.Lab.Product},
		{Key: "lab", Value: t.Lab.Name},
	}
	if m.Message != "" {
		pairs = append(pairs,
			scenario.Pair{Key: "messageId", Value: m.Message}, scenario.Pair{Key: "aggregateId", Value: m.Message})
	}
	for _, d := range m.Details {
		pairs = append(pairs, scenario.Pair{Key: string(d.Key), Value: d.Value})
	}
	pairs = append(pairs, scenario.Pair{Key: "status", Value: string(m.Status)})
	return evidence.ReadLine(step, step+scenario.OutSuffix, number, scenario.Line{Prefix: role, Pairs: pairs}.String())
}

// LastWords returns the end of the program's output in a run folder, unless the timeline
// explains the finding.
func LastWords(run *evidence.Run) (text string) {
	switch run.Record.Finding.Outcome {
	case evidence.Stuck, evidence.Inconclusive, evidence.NotReached:
		for _, s := range run.Steps {
			for _, l := range run.LastWords(s.Name) {
				text += s.Name + ": " + l.Text + "\n"
			}
		}
	}
	return text
}
