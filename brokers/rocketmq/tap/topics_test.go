package tap

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestMembersThatReadDifferentTopics(t *testing.T) {
	var groups groupTopics
	for _, c := range []struct{ group, topics, want string }{
		{"shop", `{"topic": "orders"}, {"topic": "%RETRY%shop"}`, ""},
		{"mail", `{"topic": "mails"}`, ""},
		{"shop", `{"topic": "orders"}, {"topic": "refunds"}`, ""},
		{"shop", `{"topic": "stock"}`, "the group shop read different topics (orders, refunds, stock)"},
	} {
		var h heartbeat
		body := `{"consumerDataSet": [{"groupName": "` + c.group + `", "subscriptionDataSet": [` + c.topics + `]}]}`
		if err := json.Unmarshal([]byte(body), &h); err != nil {
			t.Fatal(err)
		}
		if got := groups.mismatch(&h); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("after %s: %q, want %q", c.topics, got, c.want)
		}
	}
}
