package baseline

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestASiteBeginsInTheHandler(t *testing.T) {
	at := func(file string, line int) moment.Frame { return moment.Frame{File: file, Line: line, Function: file} }
	helper := moment.Frame{File: "handler", Line: 3, Function: "notify"}
	path := moment.Line{{Verb: moment.Send}, {Verb: moment.Publish}, {Verb: moment.Ack}}
	save, ack := stack{at("repository", 28), at("handler", 16), at("loop", 5)}, stack{at("client", 131), at("loop", 6)}
	for want, stacks := range map[string][]stack{
		"[handler:16 handler:17 loop:6]": {save, {at("bus", 110), at("handler", 17), at("loop", 5)}, ack},
		"[handler:16 handler:3 loop:6]":  {save, {helper, at("handler", 17), at("loop", 5)}, ack},
		"[handler:16 handler:12 loop:6]": {save, {at("repository", 9), at("handler", 12), at("loop", 5)}, ack},
		"[repository:28 loop:6]":         {save, nil, ack},
	} {
		var sites []history.Site
		for i, s := range stacks {
			if s != nil {
				sites = append(sites, history.Site{Frames: s, Moments: []int{i}})
			}
		}
		var first stack
		for _, s := range Unwrap(path, sites) {
			first = append(first, s.Frames[0])
		}
		if got := fmt.Sprint(first); got != want {
			t.Errorf("the sites begin at %s, want %s", got, want)
		}
	}
}

func TestAStatementThatVariesWithTheMessageHasItsLine(t *testing.T) {
	update := func(code uint32, line int) moment.Moment {
		return moment.Moment{Verb: moment.Send, SQL: true, Operation: "UPDATE stock SET n", Code: code, Stack: stack{{File: "a", Line: line}}}
	}
	path := moment.Line{update(1, 0)}
	if sites, _ := Match(path, []moment.Line{{update(2, 7)}, {update(1, 7), update(1, 7)}}); len(sites) != 1 {
		t.Errorf("one line gives the sites %v", sites)
	}
	if sites, _ := Match(path, []moment.Line{{update(2, 7), update(3, 9)}, {update(2, 7), update(3, 9)}}); len(sites) != 0 {
		t.Errorf("two lines give the sites %v", sites)
	}
}
