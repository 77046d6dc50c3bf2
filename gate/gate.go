// Package gate pauses a process at named checkpoints until the runner decides how to continue.
//
// A role that reaches a checkpoint sends an arrival, which names the checkpoint and the message,
// and blocks until a decision comes back. The package is independent of brokers, log lines,
// scenarios and signals, so programs other than mqlab's roles can use the gate too.
//
// The protocol is newline-delimited JSON over loopback TCP; see README.md in this folder.
package gate

import (
	"fmt"
	"slices"
)

// Checkpoint is a named point in the handling of a delivery or a send.
type Checkpoint string

// The checkpoints, named by the operation before or after them.
const (
	AfterDelivery Checkpoint = "after-delivery" // the role has received the delivery and done nothing yet
	AfterCheck    Checkpoint = "after-check"    // the duplicate check found nothing
	AfterClaim    Checkpoint = "after-claim"    // a dedupe marker is written
	BeforeEffect  Checkpoint = "before-effect"  // the next operation is the call to the sink, outside the database
	AfterEffect   Checkpoint = "after-effect"   // the sink has performed an irreversible effect
	BeforeCommit  Checkpoint = "before-commit"  // inside the business transaction, just before the commit
	AfterCommit   Checkpoint = "after-commit"   // the business row is durable
	BeforeRetry   Checkpoint = "before-retry"   // the handler has failed, the next operation gives the message another attempt
	BeforeDLQ     Checkpoint = "before-dlq"     // the last attempt has failed, the next operation sends the dead letter
	AfterDLQ      Checkpoint = "after-dlq"      // the broker has the dead letter, and the original is not acknowledged
	BeforeAck     Checkpoint = "before-ack"     // the next operation is the acknowledgement
	AfterAck      Checkpoint = "after-ack"      // the broker has the acknowledgement
	BeforePublish Checkpoint = "before-publish" // the next operation is the send
	BeforeConfirm Checkpoint = "before-confirm" // sent, the confirm is not handled yet
	AfterConfirm  Checkpoint = "after-confirm"  // the broker has confirmed

	BeforeMarkSent Checkpoint = "before-mark-sent" // the broker has the message, but the outbox row is not marked as sent
)

// Checkpoints lists every name, in the order in which a delivery can meet them.
func Checkpoints() []Checkpoint {
	return []Checkpoint{BeforePublish, BeforeConfirm, AfterConfirm, BeforeMarkSent,
		AfterDelivery, AfterCheck, AfterClaim, BeforeEffect, AfterEffect, BeforeCommit, AfterCommit, BeforeRetry, BeforeDLQ, AfterDLQ, BeforeAck, AfterAck}
}

// ParseCheckpoint parses a checkpoint name. before-offset-commit is an alias of before-ack.
func ParseCheckpoint(s string) (Checkpoint, error) {
	if s == "before-offset-commit" {
		return BeforeAck, nil
	}
	if slices.Contains(Checkpoints(), Checkpoint(s)) {
		return Checkpoint(s), nil
	}
	return "", fmt.Errorf("no checkpoint is named %q", s)
}

// Arrival reports that a process has reached a checkpoint.
type Arrival struct {
	N          int        `json:"n"` // counts a process's arrivals from 1
	Checkpoint Checkpoint `json:"checkpoint"`
	Message    string     `json:"message"`       // the message's id
	Key        string     `json:"key,omitempty"` // its business key
}

// Decision is the runner's answer to an arrival.
type Decision string

// The decisions. Kill, term and freeze are not decisions: the runner sends them as signals.
const (
	Pass Decision = "pass" // continue
	Halt Decision = "halt" // end the process here, at once
	Fail Decision = "fail" // the handler returns an error here
)

// ExitGateLost is the exit code of a process whose gate broke.
const ExitGateLost = 70

// ExitHalt is the exit code of a process that was halted at a checkpoint.
const ExitHalt = 137

// The environment variables of the handshake.
const (
	EnvAddress = "MQLAB_GATE"     // tcp:127.0.0.1:PORT
	EnvKey     = "MQLAB_GATE_KEY" // the process's single-use secret
)

// wire is a protocol line in either direction.
type wire struct {
	Hello   *hello   `json:"hello,omitempty"`
	Welcome *welcome `json:"welcome,omitempty"`
	Arrive  *Arrival `json:"arrive,omitempty"`
	Decide  *decide  `json:"decide,omitempty"`
	Do      string   `json:"do,omitempty"`
}

type hello struct {
	Step string `json:"step"`
	PID  int    `json:"pid"`
	Key  string `json:"key"`
}

type welcome struct {
	Stop []Checkpoint `json:"stop"`
}

type decide struct {
	N  int      `json:"n"`
	Do Decision `json:"do"`
}

const (
	doFinish = "finish"
	doCut    = "cut"
)

// maxLine limits a protocol line. IDs and keys are short, so a longer line is an error.
const maxLine = 64 << 10
