package traffic

import (
	"time"

	"github.com/mqlab/mqlab/observe/wire"
)

// Contact holds the proxy's findings about the program's connections.
type Contact struct {
	Subscription wire.Subscription
	Subscribed   bool                       // since the last fault or planned start
	Refused      error                      // why the proxy cannot follow the program
	Forbidden    error                      // why the program must not run again
	Missing      bool                       // the program expects its queue to exist
	Elsewhere    string                     // another queue that the program reads
	OtherGroup   string                     // another group in which it reads the tested topic
	Reads        map[string]bool            // all queues and topics that the program has subscribed to
	Groups       map[wire.Subscription]bool // the same with their groups; only To and By are set
	Handlers     map[string]bool            // the subscriptions that are meant for work
	Fed          map[string]bool            // the queues and topics that have delivered anything
	Transacts    bool                       // the program publishes and acknowledges in one transaction
	Publisher    bool                       // the program has prepared to publish
	Published    bool                       // and has done so
	Filters      []string                   // with which the members of the group have subscribed
	Remark       string                     // see wire.Remark
	Cuts         int                        // how often a fault has broken the connections
	Reconnect    time.Duration              // the longest time that an instance has taken to subscribe again after a cut
	Announced    []string                   // the messages in the order of the first publish about each
	Offsets      map[wire.Partition]int64   // of the latest delivery from each partition
	Others       int                        // deliveries of messages that the test has not sent
}
