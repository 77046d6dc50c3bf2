package page

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// explain adds the texts for a reader who does not know mqlab. HTML and Markdown share these texts.
func (t *test) explain(d *report.Document) {
	t.Lead = "mqlab tests whether a message consumer does the work of each message exactly once, even after a fault: " +
		"a crash, a shutdown, a broken connection, an error or a second instance at a chosen moment. " +
		"A hazard is the event of production for which some faults stand. A condition is a failure that only some deployments can meet."
	t.StripNote = "The steps of the program for a single message, from the delivery to the ack (the acknowledgement that lets the broker forget the message). " +
		"The result says what became of the message after a kill at that point and a restart."
	t.TimelineNote = "A fault is a kill unless its name says otherwise. \"(no. 2)\" is the second step of that name, and # stands for a number. " +
		"In the timelines, the producer is mqlab, consumer-run1 is the program before its restart, and consumer-run2 is the program afterwards."
	t.Method = []string{
		"mqlab starts the unchanged program behind a proxy, and watches its deliveries, its acks, and its writes to files and servers.",
		"A baseline run without a fault shows the steps of the program.",
		"For each fault, mqlab sends new messages and interrupts the program at a step. mqlab restarts a program that has ended, and the broker delivers unacknowledged messages again.",
		"At the end, the probe counts the finished work of each message. A count of 1 is \"once\", 0 is LOST, and more is DUPLICATED. A program that does not recover is STUCK.",
		fmt.Sprintf("This test took %.0f s and started the program %s.", d.Test.Seconds, plural(d.Test.Starts, "time")),
	}
	if d.Test.Request != "" {
		t.explainRequests()
	}
	if slices.ContainsFunc(t.Defects, func(d defect) bool { return strings.Contains(d.Text, "duplicate marker") }) {
		t.Term = "A duplicate marker is the record by which the program recognises a message that it has seen before."
	}
	t.Problems, t.Limits, t.Guesses = problems(d), limits(d), d.Test.Guesses
}

// explainRequests adapts the texts to a service that gets requests.
func (t *test) explainRequests() {
	t.Lead = strings.Replace(t.Lead, "a message consumer does the work of each message", "a service does the work of each request", 1) +
		" A message is a request here. A request that has succeeded needs its row and its event. A failed request needs both or neither."
	t.StripNote = "The steps of the program for a single request. " +
		"The result says what became of the request after a kill at that point and a restart."
	t.TimelineNote = strings.NewReplacer("the producer", "the caller", "consumer-", "service-").Replace(t.TimelineNote)
	t.Method[0] = "mqlab starts the unchanged program, calls it, and watches its answers, its publishes, and its writes to files and servers."
	t.Method[2] = "For each fault, mqlab sends new requests and interrupts the program at a step. " +
		"mqlab restarts a program that has ended, and checks that the program answers a further request."
}

// explainJobs adapts the texts to the worker of a job queue.
func (t *test) explainJobs() {
	t.Lead = strings.Replace(t.Lead, "a message consumer does the work of each message", "a worker does the work of each job", 1) +
		" A message is a job here."
	t.StripNote = "The steps of the worker for a single job. The result says what became of the job after a kill at that point and a restart."
	t.TimelineNote = strings.Replace(t.TimelineNote, "is mqlab,", "is the command that adds a job,", 1)
	t.Method[0] = "mqlab starts the unchanged worker, and watches the jobs that it receives and its writes to files and servers."
	t.Method[2] = "For each fault, mqlab adds new jobs and interrupts the worker at a step. " +
		"mqlab restarts a worker that has ended, and lets time pass until the leases have expired."
}

// problems returns a sentence for each kind of failure, and the test's notes.
func problems(d *report.Document) (all []string) {
	for _, r := range d.Runs {
		f := r.Report.Finding
		if f.Hazard != "" && d.Test.Hazards != nil && f.Cause != verdict.CauseEventRepeated { // stands below its hazard
			continue
		}
		start := map[evidence.Outcome]string{evidence.Lost: "A message was lost", evidence.Duplicated: "A message was duplicated",
			evidence.Reordered: "Messages were reordered", evidence.Stuck: "The program was stuck", evidence.Inconclusive: "No verdict"}[f.Outcome]
		if f.Required {
			start = capital(f.Fault) + " were not tried"
		}
		text := start + ": " + f.Reason + "."
		if f.Outcome.Failed() && r.Exit == 0 {
			text += " This does not count for the verdict."
		}
		if start != "" && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}
	for _, note := range d.Test.Notes {
		all = append(all, "Note: "+note+".")
	}
	return all
}

// limits lists everything that the verdict does not cover.
func limits(d *report.Document) (all []string) {
	planned := map[string]bool{}
	for _, r := range d.Runs {
		f := r.Report.Finding
		planned[f.How] = true
		if f.Outcome == evidence.NotTried || f.Outcome == evidence.NotReached {
			all = append(all, fmt.Sprintf("The fault \"%s\" was %s: %s.", f.Fault, f.Outcome, f.Reason))
		}
	}
	sampled := len(d.Runs) > 1 && slices.ContainsFunc(d.Test.Path, func(p report.Point) bool { return p.Run == 0 })
	for _, l := range []struct {
		applies bool
		text    string
	}{
		{len(d.Runs) == 1, "Any fault. Only the baseline run took place."},
		{sampled, "The crash points marked \"not tried\" above. Among repeated similar steps, mqlab searches only where the result changes."},
		{d.Runs[0].Broker.Simulated(), "A real broker. This test used mqlab's simulated broker."},
		{!planned[scenario.HowFreeze] && d.Test.Request == "", "A long freeze of an instance, and a restart of the broker. The option --all adds these faults."},
		{d.Test.Waited > 0, fmt.Sprintf("Work that the program finishes more than %.1f s late. The option --settle sets this wait.", d.Test.Waited)},
		{true, "Other kinds of messages."},
		{!planned[scenario.HowFailWrite], "A write that returns an error."},
		{true, "A power failure, a torn write, or a database that loses committed data."},
	} {
		if l.applies {
			all = append(all, l.text)
		}
	}
	return all
}
