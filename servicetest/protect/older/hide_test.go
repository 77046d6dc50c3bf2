package older

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

// catalogOf returns a catalog that has read some tables of a shop.
func catalogOf(t *testing.T, tables ...string) *Catalog {
	t.Helper()
	path := filepath.Join(t.TempDir(), "shop.db")
	err := probe.Write(t.Context(), path+`: CREATE TABLE customers (login, mail, state, settings);
		INSERT INTO customers VALUES ('ann', 'a@shop.test', 'active', '{"city": "Old Town"}'), ('bob', 'b@shop.test', 'active', 'Blue mug');
		CREATE TABLE patients AS SELECT '+49 151 12345678' AS phone, 'diabetes' AS note, 47 AS age, 0 AS deleted;
		CREATE TABLE large AS WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 6000) SELECT 'user' || i || '@shop.test' FROM n`)
	if err != nil {
		t.Fatal(err)
	}
	c := New(func(text string) bool { return strings.Contains(text, "498765432") }, `{"id": "order-{n}", "item": "Blue mug"}`)
	d, err := c.Open(t.Context(), scenario.Probe{Kind: scenario.ProbeSQLite, Target: path})
	if err != nil {
		t.Fatal(err)
	}
	c.Read(t.Context(), d, tables)
	return c
}

func TestHideValue(t *testing.T) {
	c := catalogOf(t, "customers", "patients")
	for value, hidden := range map[string]bool{
		"ann": true, "a@shop.test": true, "user5999@shop.test": true,
		"+49 151 12345678": true, "diabetes": true, "47": true, "active": true,
		"0": false, "paid": false, "Blue mug": false, "order-{n}": false, "12.50": false, "null": false, "DE89370400440532013000": true,
	} {
		if got := c.HideValue(value); hidden && got != placeholder(value) || !hidden && got != value {
			t.Errorf("%q appears as %q", value, got)
		}
	}
}

func TestHideMoment(t *testing.T) {
	c := catalogOf(t, "customers", "patients", "large")
	for _, test := range []struct {
		m    moment.Moment
		want string
	}{
		{moment.Moment{Verb: "write", Text: "to a@shop.test in Old Town"}, "to <text #> in <text #>"},
		{moment.Moment{Verb: "write", Text: "call +49 151 12345678 about diabetes, if active"}, "call +<text #> about <text #>, if active"},
		{moment.Moment{Verb: moment.Send, Text: "SADD mailed b@shop.test"}, "SADD mailed <text #>"},
		{
			moment.Moment{Verb: moment.Send, SQL: true, Text: "INSERT INTO r VALUES ('order-498765432', 'paid', 'user5999@shop.test')"},
			"INSERT INTO r VALUES ('order-#', '<text #>', '<text #>')",
		},
	} {
		got := c.HideMoment(test.m)
		if saved := (moment.Place{Pattern: test.m.Pattern()}); moment.General(got.Text) != test.want || !saved.Finder()(got) {
			t.Errorf("got %q, want %q and a match for the pattern %q", got.Text, test.want, saved.Pattern)
		}
	}
}
