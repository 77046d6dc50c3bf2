// Package evidence writes and reads run folders. A run folder holds the record of the run, the
// runner's events in order, and the logs of the steps.
package evidence

import (
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// RecordSchema is the version of run.json and replay.json.
const RecordSchema = 1

// Record is run.json: everything about a run that is not a log line.
type Record struct {
	Schema   int            `json:"schema"`
	Complete bool           `json:"complete"` // false during the run and after an interruption
	Run      string         `json:"run"`      // the run ID, which is part of names on the broker
	Product  string         `json:"product"`
	Lab      string         `json:"lab"` // without the broker prefix
	Started  time.Time      `json:"started"`
	Ended    time.Time      `json:"ended"`
	Broker   brokers.Origin `json:"broker"`
	// Databases maps each database server of the run to its origin.
	Databases map[string]string `json:"databases,omitempty"`
	Version   string            `json:"mqlab"`
	Client    string            `json:"client"` // the client library with its version
	Scenario  source.File       `json:"scenario"`
	Expected  source.File       `json:"expected"`
	Changed   scenario.Change   `json:"changed,omitzero"` // overrides from the command line
	First     int64             `json:"first,omitempty"`  // the number of the first generated message
	// ExpectedLines holds each assertion's line in a shared file, of which Expected has only a part.
	ExpectedLines map[string]int `json:"expectedLines,omitempty"`
	// Fixtures are the bodies of the messages that the scenario names.
	Fixtures map[string]string `json:"fixtures,omitempty"`
	Steps    []StepRecord      `json:"steps"`
	Faults   []FaultRecord     `json:"faults"`
	States   []StateRecord     `json:"states"`
	// Finding is set for a fault of `mqlab test`.
	Finding *Finding `json:"finding,omitempty"`
	// Spoiled lists the reasons why the run is inconclusive, regardless of its logs. Spoiled is empty
	// if the run went as planned.
	Spoiled []string `json:"spoiled,omitempty"`
	// Replay is the SHA-256 of replay.json, with which the logs are compared.
	Replay string `json:"replay,omitempty"`
	// Left describes resources that could not be removed from a long-lived broker. The next run on
	// that broker removes them.
	Left        string `json:"left,omitempty"`
	Interrupted bool   `json:"interrupted,omitempty"`
}

// StepRecord describes how a step ran.
type StepRecord struct {
	Name    string    `json:"name"`
	Role    string    `json:"role"`
	Store   string    `json:"store,omitempty"` // the database that the step writes or reads
	Command []string  `json:"command,omitempty"`
	Program []string  `json:"program,omitempty"` // the user's command, which Command wraps
	PID     int       `json:"pid,omitempty"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	// Exit is the exit code, or 128 + the signal; nil if the step is running or never started.
	Exit    *int   `json:"exit"`
	Signal  string `json:"signal,omitempty"`
	Planned int    `json:"planned"` // the exit code that the scenario implies
}

// FaultRecord describes a declared fault and its result.
type FaultRecord struct {
	Step    string `json:"step"`
	Kind    string `json:"kind"`
	How     string `json:"how,omitempty"`
	At      string `json:"at"`
	Message string `json:"message,omitempty"` // the fixture's name
	Arrival int    `json:"arrival,omitempty"`
	Struck  int    `json:"struck"`         // actual number of strikes
	Wanted  int    `json:"wanted"`         // required number of strikes
	Seen    int    `json:"seen"`           // matching arrivals; helps to explain a fault that did not strike
	Late    int    `json:"late,omitempty"` // arrivals at which the until condition already held
}

// StateRecord is a snapshot of the broker's state.
type StateRecord struct {
	Seq        int            `json:"seq"`           // position among the runner's events
	At         string         `json:"at"`            // end, inspect or checkpoint
	Step       string         `json:"step"`          // the step that arrived or inspected; empty at the end
	Checkpoint string         `json:"checkpoint"`    // empty unless at is checkpoint
	Message    string         `json:"message"`       // the message's id
	Key        string         `json:"key"`           // its business key
	Of         string         `json:"of"`            // the destination's plain name
	Time       time.Time      `json:"time"`          // when the broker answered
	State      *brokers.State `json:"state"`         // nil when the broker did not answer
	Err        string         `json:"err,omitempty"` // why State is nil
}

// DeadLetters returns the number of unconsumed dead letters, or nil if the destination has no dlq
// or the broker did not answer.
func (s StateRecord) DeadLetters() *int64 {
	if s.State == nil {
		return nil
	}
	return s.State.Figures[brokers.FigureDead]
}

// The points at which the runner queries the broker's state.
const (
	AtEnd        = "end"
	AtInspect    = "inspect"
	AtCheckpoint = "checkpoint"
)

// Moment is an entry of replay.json: an observation or an action of the runner.
type Moment struct {
	Seq  int       `json:"seq"`
	Time time.Time `json:"time"`
	Kind string    `json:"kind"` // line, start, arrival, state, decision, fault, signal, act, finish, exit
	Step string    `json:"step,omitempty"`

	// For a line: its position, SHA-256 and text.
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	SHA256  string `json:"sha256,omitempty"`
	Content string `json:"content,omitempty"`

	// For an arrival, a decision or a fault.
	N          int    `json:"n,omitempty"`
	Checkpoint string `json:"checkpoint,omitempty"`
	Message    string `json:"message,omitempty"`
	Key        string `json:"key,omitempty"`

	Do    string         `json:"do,omitempty"`    // of a decision, a signal or an act; the kind of a fault
	Exit  *int           `json:"exit,omitempty"`  // of an exit
	State *brokers.State `json:"state,omitempty"` // of a state
	Err   string         `json:"err,omitempty"`
}

// Replay is replay.json.
type Replay struct {
	Schema  int      `json:"schema"`
	Run     string   `json:"run"`
	Moments []Moment `json:"moments"`
}

// File names and suffixes in a run folder.
const (
	RecordFile = "run.json"
	ReplayFile = "replay.json"
	// VerdictFile holds the report as JSON. mqlab never reads this file; a run is always judged anew.
	VerdictFile = "assert.json"
	// BrokerLogFile holds the broker's output. Only spoiled runs have this file.
	BrokerLogFile = "broker.log"
	ErrSuffix     = ".err.txt"
	Partial       = ".partial"
)
