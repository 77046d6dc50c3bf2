// Package jobs makes sense of the requests between a worker and a job queue, whose protocol mqlab does not know.
// A chore is a request to the queue that mentions no job, and a poll is a chore that an idle worker makes too.
package jobs

import (
	"bytes"
	"slices"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Job is what the workers have done with a job.
type Job struct {
	Touched time.Time // when a worker last got or mentioned the job

	fetcher *Worker
	// requests holds the requests to the queue since the latest delivery, and whether each is a chore.
	requests map[string]bool
}

// requested notes a request to the queue while the job with a number is in hand.
func (j *Job) requested(m moment.Moment, number string) {
	if len(j.requests) >= timing.MostJobSteps {
		return
	}
	if m.Chore || slices.Contains(m.Numbers, number) {
		j.requests[m.Name()] = m.Chore
	}
}

// Concluded reports whether the worker has ended the latest delivery of a job as it ends a finished
// job: with the same last chores, and without storing the job in the queue again. one is the line of
// a finished job.
func (j *Job) Concluded(one moment.Line) bool {
	if j.requests == nil { // no queue has delivered it
		return false
	}
	usual, last := map[string]bool{}, 0
	for i, o := range one {
		usual[o.Name()] = true
		if o.Changes() {
			last = i + 1
		}
	}
	for name, chore := range j.requests {
		if !chore && !usual[name] {
			return false
		}
	}
	return !slices.ContainsFunc(one[last:], func(o moment.Moment) bool {
		return o.Chore && !j.requests[o.Name()]
	})
}

// Payload returns the line of an answer that has a job's number, or only its JSON object.
func Payload(data []byte, number string) []byte {
	at := bytes.Index(data, []byte(number))
	if at < 0 {
		return nil
	}
	if end := moment.ClosingBracket(data, number); end >= 0 && data[end] == '}' {
		return bytes.Clone(data[bytes.LastIndexAny(data[:at], "{[") : end+1])
	}
	line := data[bytes.LastIndexFunc(data[:at], unicode.IsControl)+1:]
	return bytes.Clone(bytes.FieldsFunc(line, unicode.IsControl)[0])
}
