package wait

import "testing"

func TestSessionContinues(t *testing.T) {
	consumer := session{subscribed: true, subscriptions: 1, connections: 1}
	member := session{subscribed: true, subscriptions: 1, connections: 3, joins: 2}
	for name, c := range map[string]struct {
		earlier session
		change  func(*session)
		want    bool
	}{
		"nothing happens":                   {consumer, func(*session) {}, true},
		"a consumer connects again":         {consumer, func(s *session) { s.connections++ }, false},
		"a consumer subscribes again":       {consumer, func(s *session) { s.subscriptions++ }, false},
		"a member replaces its connections": {member, func(s *session) { s.connections, s.subscriptions = 6, 2 }, true},
		"a member joins again":              {member, func(s *session) { s.joins++ }, false},
		"a member ends":                     {member, func(s *session) { s.ended = true }, false},
	} {
		now := c.earlier
		c.change(&now)
		if got := now.continues(c.earlier); got != c.want {
			t.Errorf("%s: continues = %v, want %v", name, got, c.want)
		}
	}
}
