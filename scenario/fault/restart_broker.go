package fault

import (
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/moment"
)

// RestartBroker stops the broker and starts it again.
var RestartBroker = define(Kind{
	ID:            "restart-broker",
	Hazard:        Broker,
	Help:          "the broker restarts",
	Story:         "mqlab restarts the broker",
	CountsWithAll: true,
	Impossible: func(origin brokers.Origin) string {
		switch {
		case slices.Contains(origin.Lacks, brokers.Durable):
			return "the simulated broker keeps no messages over a restart"
		case origin.Adopted, origin.Borrowed != "":
			return "mqlab restarts only a broker that it has started for this test"
		}
		return ""
	},
	Strike:   func(t Target, _ moment.Moment) { t.Sever() },
	OwnWorld: true,
	Recovery: []Step{Platform.RestartBroker, Platform.Resume},
})
