package pulsar_test

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/pulsar"
)

func TestCheck(t *testing.T) {
	rows := []struct {
		d    brokers.Destination
		want string // a part of the error; empty means none
	}{
		{brokers.Destination{Topic: "orders"}, ""},
		{brokers.Destination{Topic: "Orders_1.v=2"}, ""},
		{brokers.Destination{}, "missing"},
		{brokers.Destination{Topic: "a/b"}, "'/'"},
		{brokers.Destination{Topic: "a b"}, "' '"},
		{brokers.Destination{Topic: "über"}, "'ü'"},
		{brokers.Destination{Topic: ".."}, "dots"},
		{brokers.Destination{Topic: "orders-partition-0"}, "-partition-"},
		{brokers.Destination{Topic: strings.Repeat("a", 181)}, "at most"},
		{brokers.Destination{Topic: "orders", Group: "a/b"}, "consumer.subscription"},
	}
	for _, row := range rows {
		err := pulsar.Driver{}.Check(row.d)
		if row.want == "" && err != nil || row.want != "" && (err == nil || !strings.Contains(err.Error(), row.want)) {
			t.Errorf("%+v: %v, want %q", row.d, err, row.want)
		}
	}
}

func TestAddress(t *testing.T) {
	for url, want := range map[string]string{
		"pulsar://127.0.0.1:1?adm1n=x":              `unknown setting "adm1n"`,
		"pulsar://127.0.0.1:1?admin=127.0.0.1:8080": "admin must be a URL",
		"pulsar://127.0.0.1:1?admin=ftp://h":        "admin must be a URL",
		"pulsar://127.0.0.1:1/public":               "/tenant/namespace",
		"pulsar://127.0.0.1:1/a/b/c":                "/tenant/namespace",
		"pulsar://token@127.0.0.1:1":                "follow a colon",
	} {
		at, err := brokers.ParseAddress(url)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := (pulsar.Driver{}).Probe(t.Context(), at); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", url, err, want)
		}
	}
}

func TestUnknownSubscriptionType(t *testing.T) {
	at, err := brokers.ParseAddress("pulsar://127.0.0.1:1")
	if err != nil {
		t.Fatal(err)
	}
	_, err = pulsar.Driver{}.OpenConsumer(t.Context(), at, brokers.Destination{Topic: "t"}, brokers.ConsumerOptions{Settings: brokers.Settings{"subscription-type": "private"}})
	if err == nil || !strings.Contains(err.Error(), `"private"`) {
		t.Errorf("got %v", err)
	}
}

// Only shared subscriptions count attempts. With several attempts, shared is the default
// and single-reader types are an error.
func TestAttemptsNeedSharedSubscription(t *testing.T) {
	for kind, fits := range map[string]bool{"": true, "shared": true, "key-shared": true, "exclusive": false, "failover": false} {
		for attempts, fits := range map[int]bool{0: true, 1: true, 2: fits} {
			o := brokers.ConsumerOptions{Attempts: attempts, Settings: brokers.Settings{"subscription-type": kind}}
			if _, err := (pulsar.Driver{}).Instance(o); (err == nil) != fits {
				t.Errorf("%d attempts, subscription-type %q: %v", attempts, kind, err)
			}
		}
	}
}
