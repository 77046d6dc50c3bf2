package database

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestClosest(t *testing.T) {
	for _, c := range []struct {
		kind                      scenario.ProbeKind
		original, installed, want string
	}{
		{scenario.ProbePostgres, "15.9 (Debian)", "17.2,15.4,14.1", "15.4"},
		{scenario.ProbePostgres, "14.1", "17.2,15.4", "15.4"},
		{scenario.ProbePostgres, "16beta1", "15.4", "apt install postgresql-16"},
		{scenario.ProbeMySQL, "8.0.36", "Ver 10.11.2-MariaDB,Ver 9.6.0,Ver 5.7.1", "9.6"},
		{scenario.ProbeMySQL, "8.0.36", "Ver 10.11.2-MariaDB", "'mysql-server>=8.0'"},
		{scenario.ProbeMySQL, "5.5.5-10.6.1-MariaDB", "Ver 9.6.0,Ver 10.11.2-MariaDB", "MariaDB 10.11"},
		{scenario.ProbeRedis, "7.4.0", "Redis server v=6.2.1,Redis server v=7.0.15", "7.0"},
		{scenario.ProbeRedis, "Valkey 9.1.0", "Redis server v=9.1.0,Valkey server v=9.2.0", "9.2"},
		{scenario.ProbeRedis, "Valkey 8.0.1", "Redis server v=6.2.1,Redis server v=7.0.15", "7.0"},
		{scenario.ProbeRedis, "8.0.1", "Valkey server v=8.0.1,Redis server v=8.8.0", "8.8"},
	} {
		var installed []Installation
		for text := range strings.SplitSeq(c.installed, ",") {
			installed = append(installed, Installation{Version: parseVersion(text)})
		}
		if got := fmt.Sprint(closest(c.kind, installed, parseVersion(c.original))); !strings.Contains(got, c.want) {
			t.Errorf("%s among %s: got %s, want %s", c.original, c.installed, got, c.want)
		}
	}
}

func TestChooseCopy(t *testing.T) {
	server := Config{Kind: scenario.ProbePostgres, Address: "db:5432"}
	for _, c := range []struct {
		url             string
		answers, chosen bool
	}{
		{"postgres://staging/shop", true, true},
		{"postgres://db/other", false, true},
		{"postgres://staging/other", false, false},
		{"postgres://staging", false, true},
		{"postgres://staging", true, false},
		{"mysql://staging/shop", false, false},
	} {
		u, _ := ParseURL(c.url)
		if _, chosen := chooseCopy([]URL{u}, server, "shop", c.answers); chosen != c.chosen {
			t.Errorf("%+v: got %v", c, chosen)
		}
	}
}

func TestNamedIn(t *testing.T) {
	for statement, want := range map[string]bool{
		"INSERT INTO billing.paid VALUES (1)": true, "SELECT 1 FROM `billing` . `paid`": true, "use billing": true,
		"CREATE DATABASE IF NOT EXISTS billing": true, "SELECT billing FROM orders": false, "SELECT 1 FROM old_billing.paid": false,
	} {
		if got := namedIn([]byte(statement), []string{"billing"}) != nil; got != want {
			t.Errorf("%s: got %v", statement, got)
		}
	}
}

func TestMongoPasswordInVariables(t *testing.T) {
	for variable, want := range map[string]string{
		"MONGO_PASSWORD=word": "word", "APP_MONGO_PASS=word": "word", "mongodbPW=word": "word", "MONGO_PASSWD=word": "word",
		"mongoPass=word": "word", "MONGO_COMPASS=on": "", "REDIS_PASSWORD=word": "",
	} {
		server := mongodb{new(Server)}
		server.Logins = &Logins{Variables: []string{variable}}
		if got := server.passwordOf(t.Context(), "shop"); got != want {
			t.Errorf("%s gives the password %q, want %q", variable, got, want)
		}
	}
}
