package launch

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"github.com/mqlab/mqlab/observe/tracer"
)

// Escort runs a helper command, such as a set-up, so that it reaches the fence's broker and no other. t.Env holds only
// the additional variables. run gets the complete options, with a Route if it should trace the command, and returns
// why the tracer has refused the command. Like Shell, Escort runs a failed command again if its connections now lead
// elsewhere.
func (f *Fence) Escort(t tracer.Options, run func(tracer.Options) (refusal, err error)) error {
	if f == nil || f.Broker == nil {
		t.Env = unique(slices.Concat(os.Environ(), t.Env))
		_, err := run(t)
		return err
	}
	l := f.Broker
	whereabouts := l.protocol.Whereabouts(l.Port())
	command := replaced(t.Command, whereabouts)
	env := unique(slices.Concat(os.Environ(), l.Environment.Variables, replaced(t.Env, whereabouts)))
	if l.Untraced == nil {
		t.Route, t.Greet = l.route, l.greet
	}
	var first error
	for {
		learned := l.Learned()
		var err error
		t.Command, t.Env, err = l.trusting(&l.trust, command, env)
		if err != nil {
			return err
		}
		refusal, err := run(t)
		first = cmp.Or(first, err)
		switch {
		case err == nil:
			return nil
		case refusal != nil && t.Route != nil && !f.site().needsTracer(): // sudo, for example, works only without the tracer
			t.Route, t.Greet = nil, nil
		case l.Learned() > learned:
		case !f.Closed && l.Guess(): // behind a closed fence, a job queue takes the broker's place
		case err.Error() == first.Error():
			return l.explain(err)
		default:
			return l.explain(fmt.Errorf("%w; in another attempt: %w", first, err))
		}
	}
}

func (l *Launcher) explain(err error) error {
	if ports := slices.Concat(l.Denied(), l.Foreign()); len(ports) > 0 {
		return fmt.Errorf("mqlab has refused the connection to port %d, which does not lead to the test's broker: %w", ports[0], err)
	}
	return err
}
