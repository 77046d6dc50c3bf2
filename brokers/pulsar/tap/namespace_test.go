package tap

import (
	"bytes"
	"net/url"
	"testing"

	"github.com/mqlab/mqlab/brokers/wire/pulsar"
)

func TestConfine(t *testing.T) {
	const coordinator = "persistent://pulsar/system/transaction_coordinator_assign"
	for topic, want := range map[string]string{
		"persistent://acme/prod/orders": "persistent://qa/lab/orders", "orders": "persistent://qa/lab/orders",
		"non-persistent://acme/eu/prod/a-partition-1": "non-persistent://qa/lab/a-partition-1", coordinator: coordinator,
	} {
		for kind, field := range topicFields {
			value := pulsar.Body(topic)
			if kind == addSubscriptionToTxn {
				value = pulsar.Body(nil).Text(1, topic).Text(2, "ledger")
			}
			f, _ := pulsar.Read(bytes.NewReader(pulsar.Append(nil, kind, pulsar.Body(nil).Blob(field, value).Number(9, 7), nil)))
			f, err := pulsar.Read(bytes.NewReader(confine(f, &url.URL{Path: "/qa/lab"})))
			if err != nil || !bytes.Contains(f.Blob(field), []byte(want)) || f.Number(9, 0) != 7 {
				t.Errorf("command %d for %s has %q, %v", kind, topic, f.Blob(field), err)
			}
		}
	}
}
