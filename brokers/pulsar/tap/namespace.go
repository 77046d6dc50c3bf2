package tap

import (
	"cmp"
	"net/url"
	"path"
	"strings"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
)

// The commands that the tap reads only for their topics.
const (
	getSchema            = 34
	getOrCreateSchema    = 39
	addPartitionToTxn    = 52
	addSubscriptionToTxn = 54
)

// topicFields holds the field with the topics, by command.
var topicFields = map[int]int{
	pulsar.Subscribe: 1, pulsar.Producer: 1, pulsar.Partitions: 1, pulsar.Lookup: 1,
	getSchema: 2, getOrCreateSchema: 2, addPartitionToTxn: 4, addSubscriptionToTxn: 4,
}

// confine moves the topics of a command into the namespace of the broker's address. On a shared
// cluster, the program's own namespace has the real topics.
func confine(f pulsar.Frame, broker *url.URL) []byte {
	field, namesTopics := topicFields[f.Kind]
	if !namesTopics {
		return f.Raw
	}
	namespace := cmp.Or(strings.Trim(broker.Path, "/"), "public/default")
	b := f.Without(field)
	for _, value := range f.Blobs[field] {
		if f.Kind != addSubscriptionToTxn {
			b = b.Text(field, moved(string(value), namespace))
		} else if s, err := pulsar.Decode(value); err == nil { // a topic and a subscription
			b = b.Blob(field, s.Without(1).Text(1, moved(s.Text(1), namespace)))
		}
	}
	return pulsar.Append(nil, f.Kind, b, nil)
}

// moved returns a topic's full name in a namespace. The transaction coordinator stays in its place.
func moved(topic, namespace string) string {
	domain, name, full := strings.Cut(topic, "://")
	if !full {
		domain, name = "persistent", topic
	}
	if strings.HasPrefix(name, "pulsar/system/") {
		return topic
	}
	return domain + "://" + namespace + "/" + path.Base(name)
}
