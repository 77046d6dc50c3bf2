package secret_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/report/secret"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// Every secret consists of Z and other characters. No Z may remain in any spelling of the arguments.
func TestHidden(t *testing.T) {
	for _, args := range [][]string{
		{"amqp://app:Z@host/"}, {"redis://:Z%40Z@host"}, {"amqp://app:Z@Z'Z@host/"}, {"app:Z@tcp(db)/shop"},
		{"--login", "app:ZZ"}, {"--login=app:Z Z"}, {"--login", "app:Z'Z Z"},
		{"PGPASSWORD=Z"}, {"DB_PASS=Z 'Z\"\nZ"}, {"--env=STRIPE_KEY=Z Z"}, {"SECRET_KEY_BASE=Z"}, {"MYSQL_PWD=Z"}, {"mongodbPW=Z"}, {"redisPW=Z"},
		{"mongoPass=Z"}, {"redisPwd=Z"},
		{"--db-password", "Z"}, {"--token", "ZZ ZZ"}, {"-Dspring.rabbitmq.password=Z"},
		{"Authorization=Basic Z"}, {"curl -H 'Authorization: Bearer Z' http://host/?api_key=Z&a=b"},
		{"exec: PGPASSWORD='ZZ ZZ' psql"}, {"host=db password=Z user=app"}, {`{"password": "Z Z"}`},
		{"https://Z@host/1"}, {"AccountName=a;AccountKey=Z/Z==;Suffix=b"}, {"https://host/a?sv=1&sig=Z%2F"}, {"http://host/?key=Z"},
		{`password = "Z Z"`}, {"secret = 'ZZ ZZ'"}, {"https://app:Z/Z@host/"}, {"postgres://app:1/Z@db/shop"}, {"KEY=Z"},
	} {
		l := &scenario.Lab{Scenario: scenario.Scenario{Test: &scenario.Test{Command: args}}}
		filter := secret.New(nil, l)
		saved := filter.Refer(l, nil)
		if text := source.Encode(saved.Scenario); strings.Contains(text, "Z") || filter.Hide(text) != text {
			t.Errorf("%q is saved as %s, and shown as %s", args, text, filter.Hide(text))
		}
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
		"postgres://app@db:5432/shop: SELECT token FROM done", "product: rabbitmq", `{"token": "t-{n}"}`,
		"http://host:8080/users/a@b.org", "UPDATE t SET token=$1, secret=?", "topic=a key=order-1", "PGPASSWORD=${env.X}"}
	filter := secret.New(append([]string{"PGPASSWORD=postgres", "amqp://app:rabbitmq@host"}, kept...), &scenario.Lab{ID: "rabbitmq/test"})
	for _, text := range kept {
		if got := filter.Hide(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestPartsOfTexts(t *testing.T) {
	filter := secret.New([]string{"API_TOKEN=sesame-opens", "PIN_SECRET=2345", "DB_USER=shop", "DB_PASSWORD=shop", "postgres://app2:app2@db"})
	long := strings.Repeat("x", 190)
	for text, want := range map[string]string{
		long + " sesame": long + " REDACTED", "sesame": "sesame", "order-123456789 2345": "order-123456789 REDACTED",
		"shop.db DB_PASSWORD=shop": "shop.db DB_PASSWORD=REDACTED", "before INSERT INTO app#": "before INSERT INTO app#",
	} {
		if got := filter.Masked(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRefer(t *testing.T) {
	shell := map[string]string{"CACHE": "redis://:first@host", "STRIPE_KEY": "of-production", "MQLAB_SECRET_1": "other"}
	var environment []string
	for name, value := range shell {
		environment = append(environment, name+"="+value)
	}
	given := []string{"REDIS=redis://:first@host", "PGPASSWORD=second", "STRIPE_KEY=third", "DB=mysql://app:fourth@db",
		"AMQP=amqp://guest:guest@host"}
	want := []string{"REDIS=${env.CACHE}", "PGPASSWORD=${env.PGPASSWORD}", "STRIPE_KEY=${env.MQLAB_SECRET_2}",
		"DB=mysql://app:${env.MQLAB_SECRET_3}@db", "AMQP=amqp://guest:guest@host"}
	l := &scenario.Lab{Scenario: scenario.Scenario{Test: &scenario.Test{Env: given}}}
	saved := secret.New(environment, l).Refer(l, environment)
	if got := saved.Scenario.Test.Env; !slices.Equal(got, want) {
		t.Fatalf("saved %q, want %q", got, want)
	}
	lookup := func(name string) (string, bool) { return shell[name], shell[name] != "" }
	if _, err := saved.Expanded(lookup); err == nil || !strings.Contains(err.Error(), "set the variable PGPASSWORD") {
		t.Errorf("without the variables: %v", err)
	}
	shell["PGPASSWORD"], shell["MQLAB_SECRET_2"], shell["MQLAB_SECRET_3"] = "second", "third", "fourth"
	if again, err := saved.Expanded(lookup); err != nil || !slices.Equal(again.Scenario.Test.Env, given) {
		t.Errorf("expanded to %q, %v", again.Scenario.Test.Env, err)
	}
}

// A new text of a test must join scenario.Lab.WithSettings, or this list of texts without secrets.
func TestEverySettingIsReferred(t *testing.T) {
	plain := []string{"Compose", "ComposeFile", "Image", "Create", "Mocks", "KeyNames", "IgnoreEvents", "StopSignal", "Strict"}
	for field := range reflect.TypeFor[scenario.Test]().Fields() {
		const text = "curl https://app:Z-Z-Z@host"
		l := &scenario.Lab{Scenario: scenario.Scenario{Test: &scenario.Test{}}}
		for _, value := range []reflect.Value{reflect.ValueOf(text), reflect.ValueOf([]string{text})} {
			if value.Type() == field.Type && !slices.Contains(plain, field.Name) {
				reflect.ValueOf(l.Scenario.Test).Elem().FieldByIndex(field.Index).Set(value)
			}
		}
		if saved := source.Encode(secret.New(nil, l).Refer(l, nil).Scenario); strings.Contains(saved, "Z-Z") {
			t.Errorf("%s keeps its secret:\n%s", field.Name, saved)
		}
	}
}

func TestTokenInAPath(t *testing.T) {
	filter := secret.New([]string{
		"ALERT_WEBHOOK_URL=https://chat.example/hooks/k3Yq8xw2", "--ping", "https://ping.example/5f1c9e0a7b3d4c2e8f6a1b0c",
		"WEBHOOK=https://shop.example/v1/payment-notifications/orderWasPaid",
	})
	for text, want := range map[string]string{
		"POST /hooks/k3Yq8xw2": "POST /hooks/REDACTED", "before POST /hooks/k#Yq#xw#": "before POST /hooks/REDACTED",
		"GET /5f1c9e0a7b3d4c2e8f6a1b0c": "GET /REDACTED", "POST /services/T01/B02/inTheCode": "POST /services/T01/B02/REDACTED",
		"POST /v1/payment-notifications/orderWasPaid": "POST /v1/payment-notifications/orderWasPaid",
	} {
		if got := filter.Hide(text); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestACommandForPastingHasVariablesForItsSecrets(t *testing.T) {
	environment := []string{"DB_PASSWORD=first", "CACHE=redis://:second@host"}
	args := []string{"--copy", "mysql://app:first@db", "--env", "REDIS=redis://:second@host", "--env", "AMQP=amqp://guest:guest@host", ""}
	want := `--copy 'mysql://app:'"$DB_PASSWORD"'@db' --env 'REDIS='"$CACHE" --env 'AMQP=amqp://guest:guest@host' ''`
	if words, ok := secret.New(slices.Concat(environment, args)).ForShell(args, environment); !ok || strings.Join(words, " ") != want {
		t.Errorf("got %s and %t", words, ok)
	}
	if _, ok := secret.New(args).ForShell(args, nil); ok {
		t.Error("the command counts as complete, although no variable holds its secrets")
	}
}
