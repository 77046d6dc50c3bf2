package scenario

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/brokers"
)

// act checks a broker action.
func (c *checker) act(at string, i int, s Step) {
	c.oneOf(at+".broker", "broker action", s.Broker, actNames())
	c.refuse(s.Background, at+".background", "a broker action cannot run in the background")
	if s.Broker == Cut {
		j := c.sc.Index(s.Client)
		client, _ := c.sc.Step(s.Client)
		c.refuse(j < i && c.plan.Follows(i, j), at+".client", "%q has ended by then", s.Client)
		isClient := client.Consumes() || client.Sends()
		c.refuse(j >= i || !isClient, at+".client",
			"client must name an earlier producer or consumer, not %q", s.Client)
		return
	}
	c.refuse(s.Client != "", at+".client", "client requires broker: cut")
	c.refuse((s.Broker == Set) != (len(s.Changes) > 0), at+".settings", "settings and broker: set require each other")
	for i, set := range s.Changes {
		c.refuse(!isAssignment(set), fmt.Sprintf("%s.settings[%d]", at, i),
			"a setting must be NAME=VALUE on a single line")
	}
	if _, ok := c.driver.(brokers.Setter); !ok && s.Broker == Set {
		c.fail(at+".broker", "%s cannot change settings at run time", c.driver.Name())
	}
	seeks := s.Broker == Rewind || s.Broker == Skip
	if _, ok := c.driver.(brokers.Mover); !ok && seeks {
		c.fail(at+".broker", "%s: %s deletes acknowledged messages and has no read position to move", s.Broker, c.driver.Name())
	}
	c.transition(at, i, s)
}

// transition rejects an action that the broker's state does not allow, assuming that the steps
// run in file order.
func (c *checker) transition(at string, i int, s Step) {
	a := acts()[brokers.Act(s.Broker)]
	is := c.sc.brokerBefore(i)
	end := c.sc.brokerBefore(len(c.sc.Steps))
	c.refuse(a.on != nil && !slices.Contains(a.on, is), at+".broker", "%s: the broker %s at this point", s.Broker, is)
	c.refuse(s.Broker == string(brokers.Pause) && end == isPaused,
		at+".broker", "pause: the broker is never resumed, so its final state cannot be read")
	c.refuse(s.Broker == string(brokers.Disconnect) && end == isApart,
		at+".broker", "disconnect: the broker is never connected again, so its final state cannot be read")
}

// The states of a broker, worded for error messages.
const (
	isUp     = "is running"
	isDown   = "is down"
	isPaused = "is paused"
	isApart  = "is off the network"
)

// act holds the broker states that allow an action, and the resulting state.
type act struct {
	on []string
	to string
}

func acts() map[brokers.Act]act {
	running, alive := []string{isUp}, []string{isUp, isPaused}
	return map[brokers.Act]act{
		brokers.Kill:       {alive, isDown},
		brokers.Stop:       {alive, isDown},
		brokers.Start:      {[]string{isDown}, isUp},
		brokers.Restart:    {alive, isUp},
		brokers.Pause:      {running, isPaused},
		brokers.Resume:     {[]string{isPaused}, isUp},
		brokers.Disconnect: {running, isApart},
		brokers.Connect:    {[]string{isApart}, isUp},
	}
}

// brokerBefore returns the broker's state before step i.
func (sc *Scenario) brokerBefore(i int) string {
	is := isUp
	for _, s := range sc.Steps[:i] {
		is = cmp.Or(acts()[brokers.Act(s.Broker)].to, is)
	}
	return is
}
