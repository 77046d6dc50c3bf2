package verdict

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// cause is a reason why a message of a test was not handled exactly once.
type cause struct {
	word     string // for programs that read the report
	outcome  evidence.Outcome
	reason   string // %s stands for a detail
	unprobed string // replaces a reason that speaks of the probe, if mqlab has compared the stores instead
	advice   string
	remedy   remedyKind // how the advice is fitted to the program
	// mayBeKept is set for a lost message that waits among the failed ones, or that a setting of the broker would lead there.
	mayBeKept bool
}

// saying returns the cause with another reason.
func (c *cause) saying(reason string) *cause {
	variant := *c
	variant.reason, variant.unprobed = reason, ""
	return &variant
}

// with returns the cause with another reason, and with an advice that is printed as it is.
func (c *cause) with(reason, advice string) *cause {
	variant := c.saying(reason)
	variant.advice, variant.remedy = advice, asItIs
	return variant
}

// fitted returns the cause with another way to fit its advice.
func (c *cause) fitted(remedy remedyKind) *cause {
	variant := *c
	variant.remedy = remedy
	return &variant
}

// kept returns the cause for a message that may be kept.
func (c *cause) kept() *cause {
	variant := *c
	variant.mayBeKept = true
	return &variant
}

// orUnprobed returns the cause with a reason for a test that compares the stores.
func (c *cause) orUnprobed(reason string) *cause {
	variant := *c
	variant.unprobed = reason
	return &variant
}

// diagnosis is a cause together with the facts of a single case. A nil diagnosis means that nothing is wrong.
type diagnosis struct {
	*cause
	detail    string // for the %s in the reason
	about     evidence.About
	ignorable []string // the places for which the advice offers --ignore
}

// plain returns the diagnosis for a reason that needs no detail.
func (c *cause) plain() *diagnosis { return &diagnosis{cause: c} }

// detailed returns the diagnosis for a reason with a detail.
func (c *cause) detailed(detail string) *diagnosis { return &diagnosis{cause: c, detail: detail} }

// quoting is detailed for a detail that comes from the program or the user, and so may name a table or a file.
func (c *cause) quoting(text string) *diagnosis { return c.detailed(text).quotes(text) }

// forEvent is detailed for the destination of an event.
func (c *cause) forEvent(to string) *diagnosis { return c.detailed(to).concerns(to) }

// stating is detailed for a list of differences.
func (c *cause) stating(differences ...history.Difference) *diagnosis {
	return c.detailed(joined(differences)).states(differences...)
}

// quotes records a step, an error or the name of a fault that the reason contains.
func (d *diagnosis) quotes(text string) *diagnosis {
	if text != "" {
		d.about.Quotes = append(d.about.Quotes, text)
	}
	return d
}

// concerns records the destination of the event that the reason is about.
func (d *diagnosis) concerns(to string) *diagnosis {
	d.about.Event = to
	return d
}

// states records the differences that the reason contains.
func (d *diagnosis) states(differences ...history.Difference) *diagnosis {
	d.about.Differences = nil
	for _, stated := range differences {
		d.about.Differences = append(d.about.Differences, evidence.Difference{Place: stated.Place, Text: stated.Text})
	}
	return d
}

func (d *diagnosis) sentence() string { return strings.ReplaceAll(d.reason, "%s", d.detail) }

// extend adds a remark to the reason.
func (d *diagnosis) extend(remark string) {
	d.detail = d.sentence() + remark
	d.cause = d.saying("%s")
}

func (d *diagnosis) is(c *cause) bool { return d != nil && d.cause == c }

func (d *diagnosis) leadsTo(o evidence.Outcome) bool { return d != nil && d.outcome == o }

// harmful reports whether there is more to say about a message than that its event was repeated, which a consumer of
// that event must expect anyway.
func (d *diagnosis) harmful() bool { return d != nil && d.cause != eventRepeated }

func tolerable(o evidence.Outcome) bool { return slices.Contains(history.Tolerable(), o) }

func joined(differences []history.Difference) string {
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.Text)
	}
	return strings.Join(texts, "; ")
}
