package units

import (
	"regexp"
	"slices"
)

// Answer is a piece of data that a worker has read from a server.
type Answer struct {
	Server, Request string
	Size            int
	Waiting         bool // the worker had made the request before the job was sent
}

// Fetch finds the answer that has brought a job without a readable number, such as the ID of a row. The worker keeps
// asking for jobs while it is idle, and that answer has outgrown the idle answers the most. The Size of the result
// is the least size of a job. Its Server is empty if there is no such answer.
func Fetch(busy, idle []Answer) (fetch Answer) {
	empty, most := map[[2]string]int{}, 0
	for _, a := range idle {
		key := [2]string{a.Server, a.Request}
		empty[key] = max(empty[key], a.Size)
	}
	for _, a := range busy {
		size, polls := empty[[2]string{a.Server, a.Request}]
		if excess := a.Size - size; (polls || a.Waiting) && excess > most {
			fetch, most = Answer{Server: a.Server, Request: a.Request, Size: a.Size - excess/2}, excess
		}
	}
	return fetch
}

// Brings reports whether an answer has a job. fetch is the result of Fetch.
func (fetch Answer) Brings(a Answer) bool {
	return a.Server == fetch.Server && a.Request == fetch.Request && a.Size >= fetch.Size
}

// token matches a word with a digit. The first alternative is a length in Redis's protocol.
var token = regexp.MustCompile(`[$*]\d+\r\n|[\w.:+/-]*\d[\w.:+/-]*`)

// Jobs recognizes a job by the IDs and times that only this job has had. The zero value is ready to use.
type Jobs struct {
	owners map[string]string // by token; empty if several jobs have had it
	marks  map[string]int    // counts the tokens that each job owns
}

func tokens(data []byte) []string {
	all := slices.DeleteFunc(token.FindAllString(string(data), -1), func(t string) bool { return t[len(t)-1] == '\n' })
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// Add notes the first delivery of a job.
func (j *Jobs) Add(job string, data []byte) {
	if j.owners == nil {
		j.owners, j.marks = map[string]string{}, map[string]int{}
	}
	for _, t := range tokens(data) {
		owner, known := j.owners[t]
		if !known {
			j.owners[t] = job
			j.marks[job]++
		} else if owner != job {
			j.owners[t] = ""
			j.marks[owner]--
		}
	}
}

// Find returns the jobs that have most of their tokens in data.
func (j *Jobs) Find(data []byte) (found []string) {
	hits := map[string]int{}
	for _, t := range tokens(data) {
		job := j.owners[t]
		if hits[job]++; job != "" && hits[job] == j.marks[job]/2+1 {
			found = append(found, job)
		}
	}
	return found
}

// SharedTokens returns the tokens that several jobs have had.
func (j *Jobs) SharedTokens() (shared []string) {
	for token, owner := range j.owners {
		if owner == "" {
			shared = append(shared, token)
		}
	}
	return shared
}

// JobsSharing returns a set without any job, in which some tokens identify none.
func JobsSharing(shared []string) Jobs {
	j := Jobs{owners: map[string]string{}, marks: map[string]int{}}
	for _, token := range shared {
		j.owners[token] = ""
	}
	return j
}
