package secret_test

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/secret"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// Every secret consists of Z and other characters. No Z may remain in any spelling of the arguments.
func TestHidden(t *testing.T) {
	for _, args := range [][]string{
		{"amqp://app:Z@host/"}, {"redis://:Z%40Z@host"}, {"amqp://app:Z@Z'Z@host/"}, {"app:Z@tcp(db)/shop"},
		{"--login", "app:ZZ"}, {"--login=app:Z Z"}, {"--login", "app:Z'Z Z"},
		{"PGPASSWORD=Z"}, {"DB_PASS=Z 'Z\"\nZ"}, {"--env=STRIPE_KEY=Z Z"}, {"SECRET_KEY_BASE=Z"}, {"MYSQL_PWD=Z"},
		{"--db-password", "Z"}, {"--token", "ZZ ZZ"}, {"-Dspring.rabbitmq.password=Z"},
		{"Authorization=Basic Z"}, {"curl -H 'Authorization: Bearer Z' http://host/?api_key=Z&a=b"},
		{"exec: PGPASSWORD='ZZ ZZ' psql"}, {"host=db password=Z user=app"}, {`{"password": "Z Z"}`},
	} {
		l := &labs.Lab{Scenario: labs.Scenario{Test: &labs.Test{Command: args}}}
		filter := secret.New(nil, l)
		for _, text := range []string{strings.Join(args, " "), source.Shell(args...), strings.Join(filter.HideArguments(args), "\n"), source.Encode(l.Scenario)} {
			if got := filter.Hide(text); strings.Contains(got, "Z") || filter.Hide(got) != got {
				t.Errorf("%s became %s, and then %s", text, got, filter.Hide(got))
			}
		}
	}
}

func TestHiddenElsewhere(t *testing.T) {
	filter := secret.New([]string{"REDIS=redis://:p%40ss1word@db"})
	if got, want := filter.Hide("AUTH p@ss1word, before AUTH p@ss#word"), "AUTH REDACTED, before AUTH REDACTED"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKept(t *testing.T) {
	kept := []string{"PWD=/srv/app", "ROUTING_KEY=orders", "passenger=anna", "--key", "order-{n}", "AMQP=${broker.url}",
		"postgres://app@db:5432/shop: SELECT token FROM done", "product: rabbitmq", `{"token": "t-{n}"}`}
	filter := secret.New(append([]string{"PGPASSWORD=postgres", "amqp://app:rabbitmq@host"}, kept...), &labs.Lab{ID: "rabbitmq/test"})
	for _, text := range kept {
		if got := filter.Hide(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}
