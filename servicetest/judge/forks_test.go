package judge

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

func TestRequireAlike(t *testing.T) {
	rows := func(place string, values ...string) compare.Tables {
		var table compare.Table
		for _, value := range values {
			table.After = append(table.After, store.Row{Values: map[string]string{"value": value}})
		}
		return compare.Tables{{Name: place}: table}
	}
	leaving := func(c compare.Changes) run.Recording {
		return run.Recording{Script: run.Sending(), History: new(history.History), Looks: []run.Look{{Changes: c}}}
	}
	stored := func(values ...string) run.Recording {
		return leaving(compare.Changes{Tables: rows("orders", values...)})
	}
	exempt := func(place, value string) run.Recording { return leaving(compare.Changes{Exempt: rows(place, value)}) }
	meanwhile := func(value string) run.Recording {
		r := stored("order-1")
		r.Path = []*compare.Changes{{Tables: rows("leases", value)}}
		return r
	}
	restarted := stored("order-1")
	restarted.History.Course.Starts++

	for name, c := range map[string]struct {
		usual, first, second run.Recording
		want                 string
	}{
		"the same work":         {stored("order-1"), stored("order-1"), stored("order-1"), ""},
		"fresh IDs":             {stored("order-1 aaaa"), stored("order-1 bbbb"), stored("order-1 cccc"), ""},
		"a process ID in a log": {exempt("app.log", "4711"), exempt("app.log", "4712"), exempt("app.log", "4712"), ""},
		"a seeded ID":           {stored("aaaa"), stored("bbbb"), stored("bbbb"), "a value in orders"},
		"an exempt process ID":  {exempt("app.pid", "4711"), exempt("app.pid", "4712"), exempt("app.pid", "4712"), "a value in app.pid"},
		"an owner for a moment": {meanwhile("4711"), meanwhile("4712"), meanwhile("4712"), "a value in leases"},
		"less work later":       {stored("order-1"), stored("order-1"), stored(), "other rows"},
		"a fork that has ended": {stored("order-1"), stored("order-1"), restarted, "not finished"},
		"a fork that is stuck":  {stored("order-1"), run.Recording{}, stored("order-1"), "not finished"},
	} {
		err := RequireAlike(c.usual, c.first, c.second)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}
