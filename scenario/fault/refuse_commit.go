package fault

import "github.com/mqlab/mqlab/observe/wire"

// RefuseCommit is a group that has rebalanced without the program, which learns of that when it commits.
var RefuseCommit = define(Kind{
	ID:       "refuse-commit",
	Hazard:   Connection,
	Help:     "Kafka removes the member from its group, and refuses the commit",
	Story:    "mqlab makes the broker refuse a commit because the group has rebalanced",
	Trouble:  Dismissal,
	Refusal:  wire.ErrDismiss,
	Recovery: []Step{Platform.Resume},
})
