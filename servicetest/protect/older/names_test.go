package older

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestAKeyIsHiddenAlsoWithoutItsNumbers(t *testing.T) {
	c := New(func(string) bool { return false }, "order-{n}")
	c.addKeys(map[string]*Table{"": {Name: "vip:otto9@example.org"}})
	request := c.HideMoment(moment.Moment{Verb: moment.Send, Redis: true, Text: "RPUSH inbox:otto9@example.org order-1"})
	plain, general := c.HideName("inbox:otto9@example.org"), c.HideName("inbox:otto#@example.org")
	if strings.Contains(request.Text+plain, "otto") || general != plain || moment.General(plain) != plain {
		t.Errorf("the request is %q, and the key %q or %q", request.Text, plain, general)
	}
	if got := c.HideName("vip:count"); got != "vip:count" {
		t.Errorf("a key without a copied value has become %q", got)
	}
}
