package sources

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
)

// outlet is the source of a program that gets nothing but requests, or the jobs of a queue without a
// proxy. Its broker, if there is one, only takes the program's events.
type outlet struct{ *broker }

func (o outlet) Traits() history.Traits {
	t := o.traits()
	t.Outlet, t.Jobs = !o.Protocol.Absent(), o.Scenario.Jobs()
	if t.Jobs {
		t.Name, t.Noun = "the job queue", "job queue"
		return t
	}
	t.Name, t.Noun, t.OnlyRequests = "the requests", "request", true
	if method, address, short := scenario.ShortRequest(o.Scenario.Request()); short {
		t.Name = method + " " + address
	}
	return t
}

func (o outlet) Prepare(ctx context.Context) error { return o.createOutputs(ctx) }

func (outlet) Ready(wire.Subscription) (bool, error)       { return false, nil }
func (o outlet) Pending(context.Context) (Pending, error)  { return o.undecided(), nil }
func (outlet) Locate(Trace) (history.Place, time.Duration) { return history.Place{}, 0 }

// AfterDeath removes the program from the groups in which it reads other messages.
func (outlet) AfterDeath(ctx context.Context, proxy Proxy) error { return leaveGroups(ctx, proxy) }
