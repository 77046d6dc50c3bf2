package scenario

import "testing"

func TestCycleSharesItsKeyButNoID(t *testing.T) {
	for _, id := range []string{"order-{n}", "{n}", "{uuid}"} {
		body := `{"id": "` + id + `"}`
		sc := Scenario{Message: body, Headers: []string{"message-id=" + id, "type=paid"}, Test: &Test{
			Next: []Next{{Message: body}, {Message: body, Headers: []string{"type=refunded"}}},
		}}
		cycle, ids, headers := sc.Cycle(123456789), map[string]bool{}, map[string]bool{}
		for _, f := range cycle {
			m := f.Message()
			ids[m.ID], headers[m.Headers["message-id"]] = true, true
			if m.Key != cycle[0].Message().Key || wholeUUID().MatchString(m.ID) != (id == "{uuid}") {
				t.Errorf("%s: a message has the key %s and the ID %s", id, m.Key, m.ID)
			}
		}
		if len(ids) != 3 || len(headers) != 3 || cycle[1].Headers["type"] != "paid" || cycle[2].Headers["type"] != "refunded" {
			t.Errorf("%s: %+v", id, cycle)
		}
	}
}
