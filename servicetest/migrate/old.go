package migrate

import (
	"encoding/json"

	"github.com/mqlab/mqlab/servicetest/history"
)

// These types add the keys of earlier schemas to the present ones. A field hides the embedded one with the same key.

// dropped is the value of a key that nothing reads any more.
type dropped = json.RawMessage

// historyOfSchema3 has no table.
type historyOfSchema3 struct {
	history.History
	Course courseOfSchema3 `json:"course"`
}

type courseOfSchema3 struct {
	history.Course
	Untried []string // the steps at which a crash or an error has not struck
}

type oldHistory struct {
	history.History
	Setup struct {
		history.Setup
		Scout dropped
	} `json:"setup"`
	Profile oldProfile `json:"profile"`
	Course  struct {
		courseOfSchema3
		Looked            int // counts the trials that the last look has covered
		Unremoved, Copies dropped
	} `json:"course"`
	State struct {
		history.State
		OneWorld             bool
		Footprint, Encrypted dropped
	} `json:"state"`
	Trials       []oldTrial   `json:"trials"`
	Messages     []oldMessage `json:"messages"`
	Looks        []oldLook
	Order        [][]string
	Reproduction dropped
}

type oldProfile struct {
	history.Profile
	Process struct {
		history.Process
		Untraced string
	} `json:"process"`
	Guesses struct {
		history.Guesses
		SlowPolls                                 bool
		Publisher, Inbox, Polls, Abandons, Sweeps dropped
	} `json:"guesses"`
}

// oldLook is a reading of a probe. Changed holds the counts that differ from the probe's previous look.
type oldLook struct {
	Probe        int
	Changed      history.Counts
	Time, Failed dropped
}

type oldTrial struct {
	history.Trial
	Span struct {
		history.Span
		LooksBefore, LooksAfter int
	} `json:"span"`
	Totals     oldDifferences `json:"totals"`
	Unexcused  string         // a later fault for which a condition does not excuse this one
	Experiment *oldExperiment
}

// oldExperiment counts the comparison as the first probe.
type oldExperiment struct {
	history.Comparison
	Shown   []history.Counts
	Order   [][]string
	Earlier []oldMessage `json:"earlier"`
}

type oldMessage struct {
	history.Message
	Differences oldDifferences `json:"differences"`
	Work        struct {
		history.Work
		Missed []string // the writes that every message of the baseline run got, and this one never got
		As     dropped
	} `json:"work"`
}

func (o oldMessage) upgrade() history.Message {
	m := o.Message
	m.Work, m.Differences = o.Work.Work, o.Differences.upgrade()
	return m
}

type oldDifferences []struct {
	history.Difference
	Tied  bool // a total that has counted even beside a probe
	Spare dropped
}

func (o oldDifferences) upgrade() (all []history.Difference) {
	for _, d := range o {
		all = append(all, d.Difference)
	}
	return all
}
