package testcmd

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/internal/message"
)

// checkEarly refuses bad flags before the program is started to find its queue or topic.
func (f *testFlags) checkEarly() error {
	_, err := f.standIn()
	return err
}

// madeUp is the queue or topic of a stand-in.
const madeUp = "source"

// standIn returns a copy of a test that has passed all checks. What is still to be found is made up.
func (f *testFlags) standIn() (*testFlags, error) {
	trial := *f
	if f.messagesFrom != "" {
		trial.recorded.Messages = []message.Sample{{}}
	}
	if hasSource := f.queue+f.topic != "" && !f.lacksGroup(); !hasSource {
		trial.driver, trial.group = f.possibleProduct(), ""
		switch {
		case !readsQueue(trial.driver):
			trial.topic = madeUp // each product has its own rules for a name
		case f.topic == "":
			trial.queue = madeUp
		default: // complete says that the product has no topic
			trial.driver = nil
		}
	}
	err := trial.complete()
	f.bodies = trial.bodies
	return &trial, err
}

// possibleProduct returns the product that the user has chosen, or else the first that supports the flags.
func (f *testFlags) possibleProduct() brokers.Driver {
	all := products.Drivers()
	for _, fits := range []func(brokers.Driver) bool{f.names, f.recordedOn, f.supportedBy} {
		if i := slices.IndexFunc(all, fits); i >= 0 {
			return all[i]
		}
	}
	return all[0]
}

// supportedBy reports whether a product has the topic, the route and the partitions that the flags ask for.
func (f *testFlags) supportedBy(d brokers.Driver) bool {
	_, hasExchanges := d.(brokers.Exchanger)
	_, hasTags := d.(brokers.Tagger)
	lacksTopic := f.topic != "" && readsQueue(d)
	lacksExchange := f.route.Exchange+f.route.RoutingKey != "" && !hasExchanges
	lacksTag := f.route.Tag != "" && !hasTags
	lacksPartitions := f.partitions > 1 && !isPartitioned(d)
	return !cmp.Or(lacksTopic, lacksExchange, lacksTag, lacksPartitions)
}
