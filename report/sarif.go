package report

import (
	"cmp"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/observe/moment"
)

// object is a part of a SARIF 2.1.0 log.
type object = map[string]any

// sarifLog collects the results of a single run.
type sarifLog struct {
	root                    string
	ids                     []string
	rules, results, notices []object
}

// SARIF writes a result for each defect of the tests, and for each violated lab. The files below root get relative paths.
func (d *Document) SARIF(w io.Writer, root string) error {
	log := &sarifLog{root: root, rules: []object{}, results: []object{}, notices: []object{}}
	for _, t := range d.tests() {
		for _, defect := range d.Defects(t.Name) {
			log.addDefect(t, defect)
		}
		log.noteDoubt(t.Standing(), t.Name+": "+t.explained())
	}
	for _, l := range d.labs() {
		if r := l.worst(); r.Test == "" {
			log.addLab(r)
		}
	}
	return Print(w, object{"version": "2.1.0", "$schema": "https://json.schemastore.org/sarif-2.1.0.json", "runs": []object{{
		"tool":               object{"driver": object{"name": "mqlab", "version": d.Version, "rules": log.rules}},
		"invocations":        []object{{"executionSuccessful": len(log.notices) == 0, "toolExecutionNotifications": log.notices}},
		"originalUriBaseIds": object{sourceRoot: object{"uri": fileURL(strings.TrimSuffix(root, "/") + "/")}},
		"results":            log.results,
	}}})
}

const sourceRoot = "%SRCROOT%"

func fileURL(path string) string { return (&url.URL{Scheme: "file", Path: path}).String() }

// noteDoubt keeps a test without a verdict from looking clean.
func (log *sarifLog) noteDoubt(o assert.Outcome, text string) {
	if o == assert.Inconclusive || o == Failed {
		log.notices = append(log.notices, object{"level": "error", "message": sarifText(text)})
	}
}

func (log *sarifLog) addLab(r *Run) {
	file, line, text := r.annotation()
	if r.Outcome == assert.Violated {
		log.add(r.name(), "the lab has failed", "error", text, moment.Frame{File: file, Line: line})
	}
	log.noteDoubt(r.Outcome, r.name()+": "+text)
}

func (log *sarifLog) addDefect(t Test, d Defect) {
	level := "warning"
	if d.Fails() {
		level = "error"
	}
	place := cmp.Or(d.quotedPlace(), &moment.Frame{File: cmp.Or(t.File, d.Lab), Line: t.Line})
	text := strings.Join(append([]string{d.Word() + ": " + d.Title + "."}, d.Body()...), "\n")
	result := log.add(d.Cause, "work is "+string(d.Outcome)+": "+d.Cause, level, text, *place)
	var flow []object
	for _, s := range d.Steps {
		if len(s.Frames) > 0 && s.Frames[0].Line > 0 {
			location := log.location(s.Frames[0])
			location["message"] = sarifText(s.State + ": " + s.Text)
			flow = append(flow, object{"location": location})
		}
	}
	if flow != nil {
		result["codeFlows"] = []object{{"threadFlows": []object{{"locations": flow}}}}
	}
}

func (log *sarifLog) add(rule, description, level, text string, place moment.Frame) (result object) {
	if !slices.Contains(log.ids, rule) {
		log.ids = append(log.ids, rule)
		log.rules = append(log.rules, object{
			"id": rule, "shortDescription": sarifText(description),
			"fullDescription": sarifText("mqlab has run the program with injected faults, and found that " + description + "."),
			"help":            sarifText("The message of each result says what has happened. docs/fixes.md in mqlab's manual has a remedy for each cause."),
		})
	}
	result = object{"ruleId": rule, "level": level, "message": sarifText(text)}
	if place.File != "" {
		result["locations"] = []object{log.location(place)}
	}
	log.results = append(log.results, result)
	return result
}

func (log *sarifLog) location(f moment.Frame) object {
	file := cmp.Or(sourceWithin(log.root, f), f.File)
	artifact := object{"uri": (&url.URL{Path: file}).String(), "uriBaseId": sourceRoot}
	if filepath.IsAbs(file) {
		artifact = object{"uri": fileURL(file)}
	}
	return object{"physicalLocation": object{"artifactLocation": artifact, "region": object{"startLine": max(1, f.Line)}}}
}

// sarifText keeps brackets from becoming links, and braces from becoming placeholders.
func sarifText(text string) object {
	return object{"text": strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`, "{", "{{", "}", "}}").Replace(visible(text))}
}
