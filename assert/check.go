package assert

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// process reads the name of a step that runs a process.
func (d *decoder) process(n source.Node) string {
	name := d.step(n)
	if s, ok := d.sc.Step(name); ok && s.RoleName() == "" {
		d.At(n.Place, "the step %q runs no process and has neither a log nor an exit code", name)
	}
	return name
}

func (d *decoder) step(n source.Node) string { return d.oneOf(n, "step of this lab", d.sc.StepNames()) }

// sender reads the name of a step that can have sent messages.
func (d *decoder) sender(n source.Node) string {
	name := d.process(n)
	s, ok := d.sc.Step(name)
	if ok && slices.Contains([]string{scenario.RoleSetup, scenario.RoleConsumer, scenario.RoleInspectDB}, s.LoggedRole()) {
		d.At(n.Place, "the step %q is a %s and sends nothing", name, s.RoleName())
	}
	return name
}

func (d *decoder) lineKey(n source.Node) string {
	return d.oneOf(n, "key of a log line", scenario.Keys())
}

// pairs reads a line filter. Impossible values are rejected, because their count would always be
// 0.
func (d *decoder) pairs(n source.Node) Pairs {
	if n.Kind != source.Map || len(n.Entries) == 0 {
		d.At(n.Place, "expected pairs such as {status: received}, not %s", n.What())
		return nil
	}
	p := Pairs{}
	for _, e := range n.Entries {
		d.OneOf(e.Place, "key of a log line", e.Key, scenario.Keys())
		p[e.Key] = d.valueOf(e.Key, e.Value)
	}
	return p
}

// valueOf reads the value of a log key, and rejects a value that the key cannot have in this lab.
func (d *decoder) valueOf(key string, n source.Node) string {
	known, what := d.says.Values[key], "value of "+key
	switch key {
	case "status":
		if n.Text == scenario.Sent {
			return d.says.Sent
		}
		what = "status word of this lab"
	case "checkpoint":
		what = "checkpoint at which a step of this lab stops"
		for _, s := range d.sc.Steps {
			known = append(known, d.stops(s)...)
		}
		slices.Sort(known)
		known = slices.Compact(known)
	}
	checkable := len(known) > 0 && n.Scalar() && n.Text != ""
	if checkable {
		d.OneOf(n.Place, what, n.Text, known)
	}
	return d.scalar(n)
}

// columns reads the pairs of `rows`, which adds status=row itself.
func (d *decoder) columns(n source.Node) Pairs {
	for _, e := range n.Entries {
		if e.Key == "status" {
			d.At(e.Place, "rows are the lines with status=row; leave status out")
		}
	}
	return d.pairs(n)
}

// effects reads the pairs of lines that the sink writes.
func (d *decoder) effects(n source.Node) Pairs {
	if !d.sc.Affects() {
		d.At(n.Place, "no consumer of this lab does anything outside its database")
	}
	return d.pairs(n)
}

func (d *decoder) message(n source.Node) string {
	return d.oneOf(n, "message of this lab", slices.Sorted(maps.Keys(d.lab.Fixtures)))
}

func (d *decoder) destination(n source.Node) string {
	return d.oneOf(n, "destination of this lab", []string{d.sc.Destination.Name()})
}

func (d *decoder) at(n source.Node) At {
	if n.Kind == source.Text && n.Text == "end" {
		return At{}
	}
	if n.Kind != source.Map {
		d.At(n.Place, "expected end, or a mapping with step, checkpoint, message")
		return At{}
	}
	at := At{}
	d.mapping(n,
		field{"step", true, into(&at.Step, d.step)},
		field{"checkpoint", false, func(v source.Node) { at.Checkpoint = scenario.CheckpointName(d.text(v)) }},
		field{"message", false, into(&at.Message, d.message)})
	d.recorded(n, at)
	return at
}

// recorded rejects a point at which the runner does not record the broker's state.
func (d *decoder) recorded(n source.Node, at At) {
	s, ok := d.sc.Step(at.Step)
	cp := n.Get("checkpoint")
	neverStops := cp != nil && at.Checkpoint != "" && !slices.Contains(d.stops(s), at.Checkpoint)
	switch {
	case !ok:
	case cp == nil && at.Message != "":
		d.At(n.Get("message").Place, "message requires checkpoint")
	case cp == nil && s.Inspect == "":
		d.At(n.Get("step").Place, "the broker's state is not recorded at %q; name a checkpoint, or a step with inspect: broker", at.Step)
	case neverStops:
		d.At(cp.Place, "%q does not stop at %q%s", at.Step, source.Printable(at.Checkpoint, '?'), source.Nearest(at.Checkpoint, d.stops(s)))
	}
}

func (d *decoder) stops(s scenario.Step) []string {
	var names []string
	for _, cp := range d.sc.Stops(s) {
		names = append(names, string(cp))
	}
	return names
}

func (d *decoder) span(n source.Node) Span {
	s := Span{}
	d.mapping(n, field{"from", true, into(&s.From, d.mark)}, field{"to", true, into(&s.To, d.mark)})
	return s
}

func (d *decoder) mark(n source.Node) Mark {
	var m Mark
	d.mapping(n,
		field{"step", true, into(&m.Step, d.process)},
		field{"status", true, func(v source.Node) { m.Status = d.valueOf("status", v) }},
		field{"message", false, into(&m.Message, d.message)})
	var keys []string
	if m.Message != "" {
		keys = []string{"messageId"}
	}
	d.written(n.Place, m.Status, keys, []string{m.Step})
	return m
}

// roles returns the logging roles of the named steps.
func (d *decoder) roles(steps []string) []string {
	var roles []string
	for _, name := range steps {
		if s, ok := d.sc.Step(name); ok && s.RoleName() != "" {
			roles = append(roles, s.LoggedRole())
		} else if name == scenario.Sink {
			roles = append(roles, name)
		}
	}
	return roles
}

// written rejects a claim about lines that the steps never write: the status belongs to other
// roles, or the keys never occur in the same line.
func (d *decoder) written(at source.Place, status string, keys, steps []string) {
	roles, words := d.roles(steps), scenario.Words()
	unknownStatus := status != "" && words[status].Meaning == ""
	if len(roles) == 0 || unknownStatus {
		return // reported elsewhere
	}
	var having []string
	for _, name := range scenario.WordNames() {
		w := words[name]
		logs := slices.ContainsFunc(roles, func(r string) bool { return slices.Contains(w.Roles, r) })
		if !slices.ContainsFunc(keys, func(k string) bool { return !slices.Contains(w.Keys, k) }) {
			possible := logs && (status == "" || status == name)
			if possible {
				return
			}
			having = append(having, name)
		} else if name == status && logs {
			keys = slices.DeleteFunc(slices.Clone(keys), func(k string) bool {
				return slices.Contains(w.Keys, k)
			})
			d.At(at, "a line with status=%s never has %s", status, strings.Join(keys, " or "))
			return
		}
	}
	roles = slices.Compact(slices.Sorted(slices.Values(roles)))
	switch {
	case status != "":
		d.At(at, "%s never logs %s; that status belongs to %s", strings.Join(roles, " or "), status, strings.Join(words[status].Roles, ", "))
	case len(having) == 0:
		d.At(at, "%s never occur in the same line", strings.Join(keys, " and "))
	default:
		d.At(at, "%s never logs %s; look in lines with status=%s", strings.Join(roles, " or "), strings.Join(keys, " and "), strings.Join(having, ", "))
	}
}

// about rejects an assertion about lines that are never written.
func (d *decoder) about(a Assertion, n source.Node) {
	if a.In == nil {
		return // the measure reads no lines
	}
	status := a.Where["status"]
	switch a.Measure {
	case "rows":
		status = "row"
	case "repeats":
		status = "received"
	}
	asked := append(slices.Sorted(maps.Keys(a.Where)), a.Subject, a.Per)
	if a.From != "" {
		asked = append(asked, "messageId")
	}
	slices.Sort(asked)
	asked = slices.DeleteFunc(slices.Compact(asked), func(k string) bool { return k == "" })
	if slices.ContainsFunc(asked, func(k string) bool { return !slices.Contains(scenario.Keys(), k) }) {
		return // already reported
	}
	at := n.Place
	for _, e := range n.Entries {
		if word := e.Value.Get("status"); word != nil {
			at = word.Place
		}
	}
	d.written(at, status, asked, a.In)
}
