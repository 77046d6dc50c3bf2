package scenario

import (
	"slices"

	"github.com/mqlab/mqlab/scenario/source"
)

func (c *checker) step(at string, i int, s Step) {
	c.stepName(at, s)
	c.stepKind(at, i, s)
	c.settings(at, s)
	c.haltAtMoment(at+".halt", s)
	blocks := s.After == nil && !s.Background
	needsBroker := s.Broker == "" && s.RoleName() != RoleInspectDB
	if blocks && needsBroker {
		state := c.sc.brokerBefore(i)
		c.refuse(state != isUp, at, "the broker %s at this point, so this step cannot end", state)
	}
	for _, f := range s.Faults() {
		c.fault(at+"."+f.Kind, i, s, f)
	}
	if s.After != nil {
		c.startCondition(at, i, s)
	}
}

func (c *checker) stepName(at string, s Step) {
	switch {
	case !kebab.MatchString(s.Name):
		c.fail(at+".name", "a step name must be in kebab-case, like consumer-run1, not %q", s.Name)
	case len(s.Name) > maxName:
		c.fail(at+".name", "a step name must not be longer than %d characters", maxName)
	case s.Name+OutSuffix == ReportFile:
		c.fail(at+".name", "a step cannot be named %q: %s is the report", s.Name, ReportFile)
	case s.Name == Sink:
		c.fail(at+".name", "a step cannot be named %q: %s is the sink's log", s.Name, s.Name+OutSuffix)
	}
}

// stepKind checks the key that gives a step its job: role, command, inspect or broker.
func (c *checker) stepKind(at string, i int, s Step) {
	switch {
	case several(s.Inspect != "", s.Role != "", s.Broker != "", s.Command != nil):
		c.fail(at, "role, command, inspect and broker are mutually exclusive")
	case s.Command != nil:
		c.refuse(len(s.Command) == 0 || s.Command[0] == "", at+".command", "the command is empty")
	case s.Broker != "":
		c.act(at, i, s)
	case hasPassword(s.Inspect):
		c.fail(at+".inspect", noPassword)
	case s.Inspect != "" && s.Inspect != InspectBroker:
		c.refuse(!c.sc.Foreign(), at+".inspect",
			"inspect must be broker, not %q: a probe requires a step with a command", s.Inspect)
		c.probe(at+".inspect", s.Inspect)
	case s.Role != "":
		c.oneOf(at+".role", "role", s.Role, Roles())
	case s.RoleName() != "" && !slices.Contains(Roles(), s.Name):
		c.fail(at+".name", "no role is named %q%s (set role if the step has another name)", s.Name, source.Nearest(s.Name, Roles()))
	}
}

// startCondition checks a step's after key.
func (c *checker) startCondition(at string, i int, s Step) {
	c.condition(at+".after", s.After)
	for _, name := range s.After.Step {
		switch j := c.sc.Index(name); {
		case j == i:
			c.fail(at+".after.step", "the step would wait for itself")
		case j > i:
			c.fail(at+".after.step", "the step would wait for %q, which comes later in the file", name)
		case j >= 0:
			c.satisfiable(at+".after", j, s.After)
		}
	}
}
