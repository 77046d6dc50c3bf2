package operation

import "testing"

func TestMySQLFollowsTheDefaultDatabase(t *testing.T) {
	var c Connection
	for _, step := range []struct {
		request []byte
		want    string
	}{
		{packet(1, "\x08"+string(make([]byte, 31))+"app\x00\x01xshop\x00"), "shop"},
		{packet(0, "\x03/* switch */ use `the books`;"), "the books"},
		{packet(0, "\x02eu"), "eu"},
		{packet(0, "\x11other\x00\x00billing\x00"), "billing"},
	} {
		c.Write(step.request)
		if got := c.Write(packet(0, "\x03DELETE FROM paid"))[0].Schema; got != step.want {
			t.Errorf("after %q the database is %q, want %q", step.request, got, step.want)
		}
	}
}

func TestMySQLQueryWithAttributes(t *testing.T) {
	// A string, a null and a number.
	const attributes = "\x03\x01\x02\x01" + "\xfe\x00\x05trace\xfe\x00\x01a\x03\x00\x01b" + "\x03x;y\x07\x00\x00\x00"
	const query = "SELECT id FROM paid"
	if ops := new(Connection).Write(packet(0, "\x03"+attributes+query)); len(ops) != 1 || ops[0].Text != query || ops[0].Writes() {
		t.Errorf("the operations are %+v", ops)
	}
	for end := range len(attributes) {
		if text, _ := cutAttributes([]byte(attributes[:end])); text != nil {
			t.Errorf("the first %d bytes have the text %q", end, text)
		}
	}
}
