package ledger

import (
	"testing"

	"github.com/mqlab/mqlab/gate/wire"
)

func TestAnImplicitSubscriptionIsNoSignOfAWrongName(t *testing.T) {
	l := New(Config{Ready: func(wire.Subscription) (bool, error) { return false, nil }}, nil)
	w := l.Watcher(new(Instance))
	w.Subscribed(wire.Subscription{To: "%RETRY%shop", Implicit: true})
	w.Subscribed(wire.Subscription{To: "payments"})
	if got := l.records.Contact.Elsewhere; got != "payments" {
		t.Errorf("the program is said to read %q, want payments", got)
	}
}
