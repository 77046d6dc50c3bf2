package scenario

import (
	"testing"
	"time"
)

func TestNowIsTheTimeOfSending(t *testing.T) {
	t.Parallel()
	sc := Scenario{Message: `{"id": {n}, "at": "{now}"}`, Headers: []string{"sent={now}"}}
	f := sc.Generate("", 7).At(time.Date(2030, 1, 2, 4, 4, 5, 0, time.FixedZone("", 3600)))
	if want := "2030-01-02T03:04:05.000Z"; string(f.Body) != `{"id": 7, "at": "`+want+`"}` || f.Headers["sent"] != want {
		t.Errorf("the body is %s, and the headers are %v", f.Body, f.Headers)
	}
}
