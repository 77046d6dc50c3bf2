package scenario

import (
	"cmp"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// Sent stands for the broker's own status word for a confirmed send.
const Sent = "sent"

// nameKey stands for queue or topic in a destination.
const nameKey = "name"

// StatusNames lists the status words that a lab's files may use.
func StatusNames() []string { return append(WordNames(), Sent) }

// Translate replaces destination.name and the status sent by the words of the lab's broker.
// A lab of an unknown broker stays unchanged.
func (l *Lab) Translate(r *brokers.Registry) {
	driver, err := r.Driver(l.Product)
	if err != nil {
		return
	}
	key, d := brokers.NameKey(driver), &l.Scenario.Destination
	key.Dashes = key.Dashes && !l.Scenario.Foreign() // a user's program needs the exact name
	translateName(key, d.Settings, &d.Queue, &d.Topic)
	for _, p := range []*brokers.Place{d.Retry, d.DLQ} {
		if p != nil {
			translateName(key, p.Settings, &p.Queue, &p.Topic)
		}
	}
	for _, s := range l.Scenario.Steps {
		for _, c := range s.conditions() {
			if c.Status == Sent {
				c.Status = driver.SentWord()
			}
		}
	}
}

// translateName moves the name from the settings to queue or topic. The checker rejects a
// destination that has both keys.
func translateName(key brokers.Key, settings brokers.Settings, queue, topic *string) {
	name, target := settings[nameKey], topic
	delete(settings, nameKey)
	if key.Name == brokers.QueueKey {
		target = queue
	}
	if key.Dashes {
		name = strings.ReplaceAll(name, ".", "-")
	}
	*target = cmp.Or(*target, name)
}
