package sender

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestOnlyAnErrorOfTheQueueIsARefusal(t *testing.T) {
	const job = "*3\r\n$5\r\nLPUSH\r\n$4\r\njobs\r\n$9\r\n{\"id\":77}\r\n"
	for _, c := range []struct {
		server, answer string
		want           bool
	}{
		{"queue", "-ERR no JSON\r\n", true},
		{"queue", ":1\r\n", false},
		{"queue", "HTTP/1.1 400 Bad Request\r\n\r\n", true},
		{"queue", "HTTP/1.1 503 Service Unavailable\r\n\r\n", false},
		{"another", "-ERR no JSON\r\n", false},
	} {
		w, m := &refusalWatch{queue: "queue", number: "77"}, moment.Moment{Verb: moment.Send, Target: c.server, Connection: "1"}
		w.request(m, []byte(job))
		if w.answer(m, []byte(c.answer)); w.refused.Load() != c.want {
			t.Errorf("%q of %s: refused is %t", c.answer, c.server, !c.want)
		}
	}
}
