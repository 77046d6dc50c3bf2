package assert

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// process reads the name of a step that runs a process.
func (d *decoder) process(n source.Node) string {
	name := d.step(n)
	if s, ok := d.sc.Step(name); ok && s.RoleName() == "" {
		d.At(n.Place, "the step %q looks at the broker: it runs no process, so it has no lines and no exit code", name)
	}
	return name
}

func (d *decoder) step(n source.Node) string { return d.oneOf(n, "step of this lab", d.sc.StepNames()) }

// sender reads the name of a step that can have sent messages.
func (d *decoder) sender(n source.Node) string {
	name := d.process(n)
	s, ok := d.sc.Step(name)
	if ok && slices.Contains([]string{labs.RoleSetup, labs.RoleConsumer, labs.RoleInspectDB}, s.LoggedRole()) {
		d.At(n.Place, "the step %q is a %s: it sends nothing", name, s.RoleName())
	}
	return name
}

func (d *decoder) lineKey(n source.Node) string { return d.oneOf(n, "key of a log line", labs.Keys()) }

// pairs reads what a line must have. Values that a key never has are refused: a
// count over them would hold for ever.
func (d *decoder) pairs(n source.Node) Pairs {
	if n.Kind != source.Map || len(n.Entries) == 0 {
		d.At(n.Place, "expected pairs such as {status: received}, not %s", n.What())
		return nil
	}
	p := Pairs{}
	for _, e := range n.Entries {
		d.OneOf(e.Place, "key of a log line", e.Key, labs.Keys())
		p[e.Key] = d.scalar(e.Value)
		d.valueOf(e.Key, e.Value)
	}
	return p
}

// valueOf refuses a value that a key never has in this lab.
func (d *decoder) valueOf(key string, n source.Node) {
	known, what := d.says.Values[key], "value of "+key
	switch key {
	case "status":
		what = "status word of this lab"
	case "checkpoint":
		what = "checkpoint at which a step of this lab stops"
		for _, s := range d.sc.Steps {
			known = append(known, d.stops(s)...)
		}
		slices.Sort(known)
		known = slices.Compact(known)
	}
	if len(known) > 0 && n.Scalar() && n.Text != "" {
		d.OneOf(n.Place, what, n.Text, known)
	}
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
		field{"checkpoint", false, func(v source.Node) { at.Checkpoint = labs.CheckpointName(d.text(v)) }},
		field{"message", false, into(&at.Message, d.message)})
	d.asked(n, at)
	return at
}

// asked refuses a moment at which nobody asks the broker.
func (d *decoder) asked(n source.Node, at At) {
	s, ok := d.sc.Step(at.Step)
	cp := n.Get("checkpoint")
	switch {
	case !ok:
	case cp == nil && at.Message != "":
		d.At(n.Get("message").Place, "a message needs a checkpoint: the broker is asked when a step stands there with it")
	case cp == nil && s.Inspect == "":
		d.At(n.Get("step").Place, "the broker is not asked at %q; name a checkpoint, or a step with inspect: broker", at.Step)
	case cp != nil && at.Checkpoint != "" && !slices.Contains(d.stops(s), at.Checkpoint):
		d.At(cp.Place, "%q does not stop at %q%s", at.Step, source.Printable(at.Checkpoint, '?'), source.Nearest(at.Checkpoint, d.stops(s)))
	}
}

func (d *decoder) stops(s labs.Step) []string {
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
		field{"status", true, func(v source.Node) { m.Status = d.scalar(v); d.valueOf("status", v) }},
		field{"message", false, into(&m.Message, d.message)})
	var keys []string
	if m.Message != "" {
		keys = []string{"messageId"}
	}
	d.written(n.Place, m.Status, keys, []string{m.Step})
	return m
}

// written refuses a claim about lines that none of the steps ever writes: a
// word of other roles, or keys that never stand in one line.
func (d *decoder) written(at source.Place, status string, keys, steps []string) {
	var roles, having []string
	for _, name := range steps {
		if s, ok := d.sc.Step(name); ok && s.RoleName() != "" {
			roles = append(roles, s.LoggedRole())
		} else if name == labs.Sink {
			roles = append(roles, name)
		}
	}
	words := labs.Words()
	if len(roles) == 0 || status != "" && words[status].Meaning == "" {
		return // refused elsewhere
	}
	for _, name := range labs.WordNames() {
		w := words[name]
		logs := slices.ContainsFunc(roles, func(r string) bool { return slices.Contains(w.Roles, r) })
		if !slices.ContainsFunc(keys, func(k string) bool { return !slices.Contains(w.Keys, k) }) {
			if logs && (status == "" || status == name) {
				return
			}
			having = append(having, name)
		} else if name == status && logs {
			keys = slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return slices.Contains(w.Keys, k) })
			d.At(at, "a line with status=%s never has %s", status, strings.Join(keys, " or "))
			return
		}
	}
	roles = slices.Compact(slices.Sorted(slices.Values(roles)))
	switch {
	case status != "":
		d.At(at, "%s never logs %s; that is a word of %s", strings.Join(roles, " or "), status, strings.Join(words[status].Roles, ", "))
	case len(having) == 0:
		d.At(at, "%s never stand in one line", strings.Join(keys, " and "))
	default:
		d.At(at, "%s never logs %s; that stands in lines with status=%s", strings.Join(roles, " or "), strings.Join(keys, " and "), strings.Join(having, ", "))
	}
}

// about refuses an assertion about lines that are never written.
func (d *decoder) about(a Assertion, n source.Node) {
	if a.In == nil {
		return // it is about no lines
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
	if slices.ContainsFunc(asked, func(k string) bool { return !slices.Contains(labs.Keys(), k) }) {
		return // refused before
	}
	at := n.Place
	for _, e := range n.Entries {
		if word := e.Value.Get("status"); word != nil {
			at = word.Place
		}
	}
	d.written(at, status, asked, a.In)
}
