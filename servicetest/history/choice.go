package history

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Choice says which faults a test tries and which failures count.
type Choice struct {
	Dry         bool           `json:"dry,omitempty"`         // only the baseline run
	DryByFile   bool           `json:"dryByFile,omitempty"`   // Dry is saved, so a pipeline would pass without any fault
	All         bool           `json:"all,omitempty"`         // the rare faults too, and no limit on crash points
	FailWrites  bool           `json:"failWrites,omitempty"`  // an error at every write
	StopGroup   bool           `json:"stopGroup,omitempty"`   // the hazard workers counts for the verdict
	Strict      []fault.Hazard `json:"strict,omitempty"`      // hazards whose conditions count as failures
	Assume      []Assumption   `json:"assume,omitempty"`      // make some failures conditions
	Skip        []fault.Hazard `json:"skip,omitempty"`        // hazards to leave out
	Instances   int            `json:"instances,omitempty"`   // that run in production; 0 if unknown
	Only        []string       `json:"only,omitempty"`        // parts of the names of the faults to try; empty means all
	Allow       []string       `json:"allow,omitempty"`       // outcomes that count for no fault
	Accept      []string       `json:"accept,omitempty"`      // known failures; see Known
	Waive       []string       `json:"waive,omitempty"`       // patterns for the omissions that the user accepts
	Exclude     []string       `json:"exclude,omitempty"`     // patterns for the subscriptions that need no message
	RequireSafe bool           `json:"requireSafe,omitempty"` // no omission is accepted
	FailFast    bool           `json:"failFast,omitempty"`    // end at the first confirmed failure
	Budget      time.Duration  `json:"budget,omitempty"`      // bounds the whole test; 0 means no limit
	Parallel    int            `json:"parallel,omitempty"`    // the experiments at once; 0 suits the machine
	Part        Part           `json:"part,omitzero"`
	Meeting     bool           `json:"meeting,omitempty"` // only the order of the last two messages of the life cycle
	Code        []string       `json:"code,omitempty"`    // the folders and packages of the user's code
}

// Part is a share of the faults of a test. The zero value is the whole test.
type Part struct {
	Index int `json:"index"` // from 1
	Count int `json:"count"`
}

var signalName = regexp.MustCompile(`^SIG\S+`)

// withSIGTERM returns the name that a fault has under the default stop signal. Users' files hold that name.
func withSIGTERM(name string) string { return signalName.ReplaceAllString(name, "SIGTERM") }

// Names reports whether an argument of --only is a part of a fault's name.
func Names(part, name string) bool {
	part = strings.ToLower(strings.TrimSpace(part))
	return strings.Contains(strings.ToLower(name), part) || strings.Contains(strings.ToLower(withSIGTERM(name)), part)
}

// Describes reports whether an argument of --only is the text by which the output names a fault.
func (p *Profile) Describes(only string, f scenario.Injection) bool {
	return strings.EqualFold(Spaced(only), Spaced(p.Describe(f)))
}

// Insists reports whether the user wants the conditions of a hazard to count.
func (c *Choice) Insists(h fault.Hazard) bool {
	return slices.Contains(c.Strict, h) || h == fault.Workers && c.StopGroup
}

// Skips reports whether the user has left a hazard out, or whether other tests have it.
func (c *Choice) Skips(h fault.Hazard) bool {
	return slices.Contains(c.Skip, h) || c.Meeting && h != fault.Order
}

// Counts reports whether every failure of a kind counts for the verdict. Otherwise a stuck program is only a condition,
// and so is harmed work under an assumption; see CountsHarm.
func (c *Choice) Counts(kind *fault.Kind, p *Profile) bool {
	if kind == fault.ExtendedOutage || kind == fault.LateRestart {
		return c.Insists(kind.Hazard)
	}
	shared := kind.Hazard == fault.Instances && p.UsesServer() && !c.Assumes(AssumptionAgainst(kind), p)
	repeated := (kind.Hazard == fault.Resend || kind.Hazard == fault.Order) && p.Source.Retries && !kind.NeedsTopic
	return shared || repeated || kind.Hazard.Condition() == "" || c.Insists(kind.Hazard) || c.All && kind.CountsWithAll
}

// Selects reports whether the user wants a fault.
func (c *Choice) Selects(name string) bool {
	return len(c.Only) == 0 || slices.ContainsFunc(c.Only, func(part string) bool { return Names(part, name) })
}
