package records

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// A worker may add its own jobs, when the user's command calls its API. The API then stands for a separate producer:
// its steps stay out of the line, and the worker's next job waits until the command has ended.

// API is what the records know about a program that adds its own jobs.
type API struct {
	Ports []uint16        // that the command calls; nil if it does not call the program
	Usual map[string]bool // the requests that the program has made before its first job
	// Shared is set if the API cannot answer while the worker is held, as in a single event loop.
	Shared bool
}

// producer tells the steps of the API from those of the worker.
type producer struct {
	API
	call *apiCall // nil unless the command is connected to the program
	// fetching is set once the worker may have begun to fetch a job. Until then, all unusual requests are the API's.
	fetching bool
	// pushable holds the connections on which the worker has spoken a protocol such as NATS, whose server may push a job
	// at any time.
	pushable map[string]bool
}

// apiCall lasts from the command's first connection to the program until the command's end.
type apiCall struct {
	job     *Message
	to      *Instance
	answer  *Call
	written bool            // the API has mentioned the job, which may therefore be in the queue
	asked   map[string]bool // the connections whose next answer goes to the API
}

// CallsProgram reports whether the user's command is known to call the program.
func (r *Records) CallsProgram() bool { return r.producer.Ports != nil }

// Callee returns the instance that takes the next call, or nil if none is ready. Two instances take turns by lane.
func (r *Records) Callee(lane int) *Instance {
	ready := slices.DeleteFunc(slices.Clone(r.Instances), func(i *Instance) bool {
		isClosed := func(port uint16) bool { return i.ports[port] == 0 }
		return !i.Serves() || slices.ContainsFunc(r.producer.Ports, isClosed)
	})
	if len(ready) == 0 {
		return nil
	}
	return ready[lane%len(ready)]
}

// CommandConnects takes a connection of the command for a job. If the program has asked for that port, the result is
// the port that an instance has got for it, or 0 if it does not listen.
func (r *Records) CommandConnects(job *Message, to *Instance, asked uint16) (port uint16, ours bool) {
	if port, _, ours = (Recorder{Records: r, By: to}).Port(asked); !ours {
		return 0, false
	}
	p := &r.producer
	if !slices.Contains(p.Ports, asked) {
		p.Ports = append(slices.Clip(p.Ports), asked)
	}
	if p.call == nil {
		p.call = &apiCall{job: job, to: to, answer: r.callers.Begin(), asked: map[string]bool{}}
		p.fetching = p.fetching && r.mayHaveJob()
	}
	return port, true
}

// CommandEnded reports whether the command has connected to the program, and returns the beginning of the answer.
func (r *Records) CommandEnded() (answer []byte, called bool) {
	call := r.producer.call
	if call == nil {
		return nil, false
	}
	r.callers.End(call.answer)
	r.producer.call = nil
	r.Current.strike.added++
	r.Touch()
	return call.answer.Replies, true
}

// CallFailed notes that a fault has kept the API from taking a job. The job may be in the queue all the same.
func (r *Records) CallFailed(job *Message, why string) {
	job.Optional = true
	job.trial.note(history.Moment{Status: "request_failed", Message: job.ID}, "reason", why)
}

// mayHaveJob reports whether the worker has a job, or could get one.
func (r *Records) mayHaveJob() bool {
	call := r.producer.call
	isQueued := func(m *Message) bool {
		unwritten := call != nil && call.job == m && !call.written
		return m.Owed > 0 && !unwritten
	}
	return r.mode.inHand(r) || slices.ContainsFunc(r.Current.Messages, isQueued)
}

// produces notes a change, and reports whether the API makes it.
func (r Recorder) produces(m moment.Moment, data []byte) bool {
	p := &r.producer
	if isNew := p.Ports == nil && len(r.messages) == 0; isNew {
		p.learn(m, data)
	}
	byAPI := p.call != nil && p.call.to == r.By && r.isStepOfCall(m, data)
	if !byAPI && m.Verb == moment.Send && !answersInTurn(m) {
		p.pushable[m.Connection] = true
	}
	return byAPI
}

func (r Recorder) isStepOfCall(m moment.Moment, data []byte) bool {
	p, call := &r.producer, r.producer.call
	mentions := call.job.Owed > 0 && slices.Contains(m.About, call.job.Number)
	workerRests := !p.fetching && !r.By.InHand()
	byAPI := mentions || workerRests && !p.isUsual(m, data)
	call.written = call.written || mentions
	call.asked[m.Connection] = byAPI && !p.pushable[m.Connection]
	return byAPI
}

// learn leaves out the requests that any part of a program makes.
func (p *producer) learn(m moment.Moment, data []byte) {
	if m.Verb != moment.Send || m.Upkeep || m.Begins() || m.Commits() {
		return
	}
	p.Usual[m.ToQueue(data).Name()] = true
}

func (p *producer) isUsual(m moment.Moment, data []byte) bool {
	return m.Verb == moment.Send && p.Usual[m.ToQueue(data).Name()]
}

// answersInTurn reports whether a request's protocol is known to have nothing but answers.
func answersInTurn(m moment.Moment) bool { return m.SQL || m.Redis || m.MongoDB || units.InHTTP(m) }

// answersAPI reports whether data from a server goes to the API. It may then show a job's number without being the job.
func (r Recorder) answersAPI(m moment.Moment) bool {
	call := r.producer.call
	return call != nil && call.to == r.By && call.asked[m.Connection]
}

// MustAwaitAPI reports whether data for the worker has to wait, because the jobs of a fault are still being added.
func (r Recorder) MustAwaitAPI(m moment.Moment) bool {
	p := &r.producer
	if p.Ports == nil || p.Shared || r.answersAPI(m) {
		return false
	}
	if p.fetching || r.By.InHand() || r.Current.Struck() { // the worker is at work already
		return false
	}
	if p.call != nil {
		return p.call.to == r.By
	}
	return r.Current.strike.amidBatch()
}

// amidBatch reports whether the API has added some of a batch's jobs, and not yet all.
func (s *strike) amidBatch() bool { return s.armed && s.added > 0 && s.added < s.adding }

// InCall reports whether the command is connected to the program.
func (r Recorder) InCall() bool { return r.producer.call != nil }

// BlocksAPI notes that the API stands still while the worker is held.
func (r Recorder) BlocksAPI() { r.producer.Shared = true }
