package operation

import "testing"

func TestRedisStagesAQueuedCommandUntilExec(t *testing.T) {
	var c Connection
	c.Write([]byte("*1\r\n$5\r\nMULTI\r\n"))
	c.Read([]byte("+OK\r\n"))
	c.Write([]byte("*2\r\n$4\r\nINCR\r\n$4\r\nsold\r\n"))
	if a := c.Read([]byte("+QUEUED\r\n")); a.Staged != "INCR sold" || !c.HasStaged() {
		t.Errorf("%q is staged", a.Staged)
	}
	if c.Write([]byte("*1\r\n$4\r\nEXEC\r\n")); c.HasStaged() {
		t.Error("the command is still staged after EXEC")
	}
}

func TestATransactionOfMongoDBSpansConnections(t *testing.T) {
	const session = `, "lsid": {"id": "a"}, "txnNumber": 1, "autocommit": false, "$db": "shop"}`
	var first, second Connection
	first.Write(opMsg(`{"aggregate": "orders"` + session))
	if a := first.Read(opMsg(`{"ok": 1}`)); a.Staged != "" {
		t.Errorf("a query has staged %q", a.Staged)
	}
	first.Write(opMsg(`{"insert": "orders"` + session))
	if a := first.Read(opMsg(`{"n": 1, "ok": 1}`)); a.Staged != "insert orders" {
		t.Errorf("%q is staged", a.Staged)
	}
	second.Write(opMsg(`{"commitTransaction": 1` + session))
	if second.HasStaged() || second.Transaction() == "" || second.Transaction() != first.Transaction() {
		t.Errorf("the commit of %q does not end %q", second.Transaction(), first.Transaction())
	}
}
