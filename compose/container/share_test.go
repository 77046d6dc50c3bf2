package container

import (
	"slices"
	"testing"
)

func TestNeitherAJobNorTheBrokerIsANeighbour(t *testing.T) {
	p := project{object{"services": object{
		"worker":  object{"depends_on": object{"migrate": object{"condition": "service_completed_successfully"}}},
		"migrate": object{"depends_on": object{"db": object{"condition": "service_healthy"}, "queue": object{}}},
		"queue":   object{"image": "rabbitmq:4"},
		"db":      object{},
	}}, "worker"}
	if got := p.neighbours([]string{"rabbitmq"}); !slices.Equal(got, []string{"db"}) {
		t.Errorf("got %q", got)
	}
}

func TestPublishedPortsInBothForms(t *testing.T) {
	got := publishedPorts(object{"ports": []any{"127.0.0.1:15432:5432/tcp", object{"published": uint64(6380), "target": 6379}, object{"published": "27018"}}})
	if want := []string{"15432", "6380", "27018"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheFileOfASecretGivesALogin(t *testing.T) {
	t.Setenv("SHOP_SECRET", "made-up")
	p := project{object{
		"services": object{"db": object{"environment": object{"POSTGRES_USER": "shop", "POSTGRES_PASSWORD_FILE": "/run/secrets/db"}}},
		"secrets":  object{"db": object{"environment": "SHOP_SECRET"}},
	}, "worker"}
	if got := p.describe("db").Logins(); len(got) != 1 || got[0].User != "shop" || got[0].Password != "made-up" {
		t.Errorf("got %q", got)
	}
}
