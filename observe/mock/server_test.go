package mock

import (
	"bufio"
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestRepeatedKeyNeedsTheSameParameters(t *testing.T) {
	const form, parts = "application/x-www-form-urlencoded", "multipart/form-data; boundary="
	type body struct{ kind, text string }
	for name, c := range map[string]struct {
		first, second body
		status        int
	}{
		"another time":            {body{"", `{"at": 1}`}, body{"", `{"at": 2}`}, 400},
		"another long number":     {body{"", `[1790000000000000001]`}, body{"", `[1790000000000000002]`}, 400},
		"another form":            {body{form, "a=1&b=2"}, body{form, "a=1&b=3"}, 400},
		"JSON in another order":   {body{form, `{"a": 1, "b": 2}`}, body{form, `{"b":2,"a":1}`}, 200},
		"a form in another order": {body{form, "a=1&b=2"}, body{form, "b=2&a=1"}, 200},
		"another boundary":        {body{parts + "x", "--x\r\n\r\n1\r\n--x--"}, body{parts + "y", "--y\r\n\r\n1\r\n--y--"}, 200},
	} {
		t.Run(name, func(t *testing.T) {
			s := &Server{Book: &Book{}, Before: func(moment.Moment, []byte) Fault { return None }}
			var out bytes.Buffer
			for _, b := range []body{c.first, c.second} {
				req := httptest.NewRequest(http.MethodPost, "/charges", strings.NewReader(b.text))
				req.Header = http.Header{"Idempotency-Key": {"k"}, "Content-Type": {b.kind}}
				out.Reset()
				s.exchange(t.Context(), req, &out)
			}
			answer, err := http.ReadResponse(bufio.NewReader(&out), nil)
			if rows := s.Book.Rows(""); err != nil || answer.StatusCode != c.status || len(rows) != 1 {
				t.Errorf("the answer is %+v, %v, and the rows are %q; want %d and one row", answer, err, rows, c.status)
			}
		})
	}
}

func TestAnAnswerIsReportedOnceItIsWritten(t *testing.T) {
	for fault, want := range map[Fault]int{None: 1, Unavailable: 1, Reset: 1, Ignored: 0} {
		var out bytes.Buffer
		var reports int
		s := &Server{Book: &Book{}, Before: func(moment.Moment, []byte) Fault { return fault }}
		s.After = func(m moment.Moment) {
			if reports++; m.Text != "POST /mails" || out.Len() == 0 && fault != Reset {
				t.Errorf("fault %d: %q is reported after %d bytes of its answer", fault, m.Text, out.Len())
			}
		}
		if s.exchange(t.Context(), httptest.NewRequest(http.MethodPost, "/mails", nil), &out); reports != want {
			t.Errorf("fault %d: %d reports, want %d", fault, reports, want)
		}
	}
}
