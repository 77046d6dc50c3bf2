package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
)

func savedHistory(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs("../../servicetest/verdict/testdata/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func (m *mqlab) read(file string) string {
	m.t.Helper()
	b, err := os.ReadFile(filepath.Join(m.dir, file))
	if err != nil {
		m.t.Fatal(err)
	}
	return string(b)
}

func TestConditionInJSONAndJUnit(t *testing.T) {
	t.Parallel()
	const condition = "no message is sent twice"
	m := newMqlab(t)
	m.must(exit.Held, "assert", savedHistory(t, "new-id"), "--json", "a.json", "--junit", "a.xml")
	var d report.Document
	if err := json.Unmarshal([]byte(m.read("a.json")), &d); err != nil {
		t.Fatal(err)
	}
	hazard := report.Hazard{ID: "resend", Status: "condition", Text: "only if " + condition, Tried: 1}
	if !slices.Contains(d.Test.Hazards, hazard) || !slices.Equal(d.Test.Conditions, []string{"resend"}) {
		t.Errorf("the hazards are %+v, and the conditions %v", d.Test.Hazards, d.Test.Conditions)
	}
	for file, wants := range map[string][]string{
		"a.json": {`"hazards": [`, `"conditions": [`, `"hazard": "resend"`, `"condition": "` + condition + `"`},
		"a.xml": {
			`<testsuites name="mqlab" tests="2" failures="0" errors="0"`,
			`<property name="hazard" value="resend">`, `<property name="condition" value="` + condition + `">`,
		},
	} {
		for _, want := range wants {
			if text := m.read(file); !strings.Contains(text, want) {
				t.Errorf("%s lacks %s:\n%s", file, want, text)
			}
		}
	}
}

func TestPageListsTheHazards(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"raced":  `<dt>instances</dt><dd class="bad"><b>1 of 1 fault duplicated a message</b></dd>`,
		"new-id": `<dt>resend</dt><dd class="odd"><b>only if no message is sent twice</b></dd>`,
		"safe":   `<dt>crash</dt><dd class="good"><b>ok (1 fault)</b></dd>`,
	} {
		page, _ := newMqlab(t).must(exit.Held, "show", savedHistory(t, name), "--html", "-")
		page = strings.NewReplacer("<bdi>", "", "</bdi>", "").Replace(page)
		list := regexp.MustCompile(`(?s)<dl class="hazards">.*?</dl>`).FindString(page)
		if !strings.Contains(list, want) || strings.Count(list, "<dt>") != len(fault.Hazards()) {
			t.Errorf("%s: the list lacks a hazard or %s:\n%s", name, want, list)
		}
	}
}
