package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func files(texts map[string]string) fstest.MapFS {
	dir := fstest.MapFS{}
	for name, text := range texts {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return dir
}

func TestCompare(t *testing.T) {
	finding := func(fields string) string {
		return `{"runs": [{"report": {"finding": {"outcome": "lost", ` + fields + `}}}]}`
	}
	lost, sound := truth{Verdict: notSafe, Hazard: "crash", Cause: "skipped", Line: noLine}, truth{Verdict: safe}
	found, conditional := finding(`"hazard": "crash", "cause": "skipped"`), `{"test": {"conditions": ["resend"]}}`
	located := func(further string) string {
		return `{"test": {}, "runs": [{"report": {"finding": {"outcome": "lost", "hazard": "crash", "cause": "skipped"}},
			"story": {"place": {"file": "src/a.py", "line": 7}, "gaps": ["a"]}}` + further + `]}`
	}
	const second = `, {"report": {"finding": {"outcome": "lost", "hazard": "errors", "cause": "erased"}}, "story": {"gaps": ["b"]}}`
	const withoutFault = `, {"report": {"finding": {"outcome": "lost", "cause": "skipped"}},
		"story": {"place": {"file": "src/a.py", "line": 7}, "gaps": ["a"]}}`
	at := func(line string, also ...string) truth {
		return truth{Verdict: notSafe, Hazard: "crash", Cause: "skipped", Line: line, Also: also}
	}
	const missed = `"runs": [{"report": {"finding": {"outcome": "not reached"}}}]}`
	for name, c := range map[string]struct {
		truth        truth
		known        *knownWrong
		code, report string
		want         status
	}{
		"the true failure":    {lost, nil, "1", found, right},
		"the true line":       {at("a.py:7"), nil, "1", located(""), right},
		"another line":        {at("a.py:8"), nil, "1", located(""), wrong},
		"a needless line":     {at(noLine), nil, "1", located(""), wrong},
		"an unlisted defect":  {at("a.py:7"), nil, "1", located(second), wrong},
		"a listed defect":     {at("a.py:7", "erased"), nil, "1", located(second), right},
		"a blamed baseline":   {at("a.py:7"), nil, "1", located(withoutFault), wrong},
		"a failing baseline":  {truth{Verdict: notSafe, Hazard: "baseline", Cause: "skipped", Line: "a.py:7"}, nil, "1", located(withoutFault), right},
		"a known line":        {at("a.py:8"), &knownWrong{Line: "a.py:7"}, "1", located(""), stillWrong},
		"one of two lines":    {at("a.py:8"), &knownWrong{Line: "none a.py:7"}, "1", located(""), stillWrong},
		"neither of them":     {at("a.py:8"), &knownWrong{Line: "none a.py:77"}, "1", located(""), wrong},
		"a third line":        {at("a.py:8"), &knownWrong{Line: noLine}, "1", located(""), wrong},
		"known, and more":     {at("a.py:8"), &knownWrong{Line: "a.py:7"}, "1", located(second), wrong},
		"another verdict":     {lost, nil, "0", "{}", wrong},
		"another hazard":      {lost, nil, "1", finding(`"hazard": "errors", "cause": "skipped"`), wrong},
		"another cause":       {lost, nil, "1", finding(`"hazard": "crash", "cause": "erased"`), wrong},
		"only a warning":      {lost, nil, "1", finding(`"hazard": "crash", "cause": "skipped", "warning": true`), wrong},
		"a true condition":    {truth{Verdict: safe, Conditions: []string{"resend"}}, nil, "0", conditional, right},
		"a false condition":   {sound, nil, "0", conditional, wrong},
		"faults left out":     {sound, nil, "0", `{"test": {"outcome": "held", "partial": true}}`, wrong},
		"a known omission":    {lost, &knownWrong{Says: "PASSED"}, "4", `{"test": {"outcome": "held", "partial": true}}`, stillWrong},
		"a lab that misses":   {sound, nil, "4", "{" + missed, right},
		"a test that misses":  {sound, nil, "4", `{"test": {}, ` + missed, wrong},
		"too slow":            {sound, nil, "124", "", wrong},
		"listed":              {sound, &knownWrong{Says: safe}, "0", conditional, stillWrong},
		"listed, and worse":   {sound, &knownWrong{Says: safe}, "1", found, wrong},
		"listed, and right":   {lost, &knownWrong{}, "1", found, fixed},
		"unsteady, and right": {lost, &knownWrong{Unsteady: true}, "1", found, lucky},
		"listed, no broker":   {lost, &knownWrong{}, "3", "{}", broken},
		"no report":           {sound, nil, "0", "", broken},
	} {
		said, err := readResult(files(map[string]string{"exit-code": c.code + "\n", "report.json": c.report}))
		got := broken
		if err == nil {
			got, _ = compare(testCase{Truth: c.truth, known: c.known}, said)
		}
		if got != c.want {
			t.Errorf("%s: %s is %s, want %s; %v", name, said, got, c.want, err)
		}
	}
}

func TestLoadNamesAMistake(t *testing.T) {
	const valid = "cases: {a: {why: x, run: x, truth: {verdict: SAFE}}}"
	for want, change := range map[string][2]string{
		"a cause and a line": {"a/cases.yaml", strings.Replace(valid, "SAFE", "NOT SAFE, hazard: crash, cause: skipped", 1)},
		"unknown field":      {"a/cases.yaml", strings.Replace(valid, "SAFE", "SAFE, condition: slow", 1)},
		"has a case a too":   {"b/cases.yaml", valid},
		"there is no case b": {knownWrongFile, "b: {why: x}"},
	} {
		texts := map[string]string{"a/cases.yaml": valid, knownWrongFile: "# none"}
		texts[change[0]] = change[1]
		if _, err := load(files(texts)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want %q", err, want)
		}
	}
}

func TestWorkflowRunsEveryFolder(t *testing.T) {
	cases, err := load(os.DirFS("testdata"))
	if err != nil || len(cases) == 0 {
		t.Fatalf("found %d cases: %v", len(cases), err)
	}
	workflow, err := os.ReadFile("../../../../.github/workflows/corpus.yml")
	for _, c := range cases {
		if !strings.Contains(string(workflow), "- "+c.folder+"\n") {
			t.Fatalf("the workflow lacks the folder %s; %v", c.folder, err)
		}
	}
}
