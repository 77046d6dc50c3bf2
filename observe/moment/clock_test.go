package moment

import "testing"

func TestExpiresKnowsTheServersClocks(t *testing.T) {
	for statement, want := range map[string]bool{
		"UPDATE leases SET until = clock_timestamp() + interval '5 min'":        true,
		"UPDATE leases SET owner = ? WHERE until < NOW(6)":                      true,
		"INSERT INTO leases VALUES (DATE_ADD(UTC_TIMESTAMP(), INTERVAL 1 DAY))": true,
		"SELECT 1 FROM leases WHERE until > extract(epoch FROM now())":          true,
		"UPDATE orders SET paid = clock_timestamp() WHERE id = $1":              false,
		"DELETE FROM sessions WHERE expires < to_timestamp($1)":                 false,
	} {
		if got := Expires([]byte(statement)); got != want {
			t.Errorf("%s: %t", statement, got)
		}
	}
}
