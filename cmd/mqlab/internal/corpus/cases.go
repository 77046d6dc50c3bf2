package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/goccy/go-yaml"
)

const (
	knownWrongFile = "known-wrong.yaml"
	noLine         = "none"
	defaultLimit   = time.Hour
)

// testCase is an entry of a cases.yaml.
type testCase struct {
	Why    string // the reason for the truth
	Source string // a public report of the bug
	Truth  truth
	Limit  time.Duration
	Quick  bool   // the case belongs to -quick
	Run    string // a script with the commands of lib.sh

	name, folder string
	known        *knownWrong
	generated    *program // nil for a case of a cases.yaml
	only         []string // the faults to record; nil if the case is not being recorded
}

// truth follows from a program's design. Conditions belongs to SAFE, and the other details to NOT SAFE.
type truth struct {
	Verdict, Hazard, Cause string
	Line                   string   // FILE:LINE of the defect, or noLine
	Also                   []string // the causes of further defects
	Conditions             []string
}

// knownWrong is an entry of known-wrong.yaml.
type knownWrong struct {
	Why      string
	Says     string // today's verdict; empty: any
	Line     string // today's lines, separated by spaces, if only the line is wrong; the rest of the truth must then hold
	Unsteady bool   // some runs are right by luck
}

// load returns the cases of all folders, sorted by name.
func load(testdata fs.FS) ([]testCase, error) {
	var known map[string]*knownWrong
	if err := readYAML(testdata, knownWrongFile, &known); err != nil {
		return nil, err
	}
	cases := map[string]testCase{}
	files, _ := fs.Glob(testdata, "*/cases.yaml") // the pattern is valid
	for _, file := range files {
		var group struct {
			Prepare string // runs before each case
			Cases   map[string]testCase
		}
		if err := readYAML(testdata, file, &group); err != nil {
			return nil, err
		}
		for name, c := range group.Cases {
			if other, taken := cases[name]; taken {
				return nil, fmt.Errorf("read %s: the folder %s has a case %s too", file, other.folder, name)
			}
			if err := c.check(); err != nil {
				return nil, fmt.Errorf("read %s: %s: %w", file, name, err)
			}
			c.name, c.folder, c.known = name, path.Dir(file), known[name]
			c.Run, c.Limit = group.Prepare+"\n"+c.Run, cmp.Or(c.Limit, defaultLimit)
			cases[name] = c
		}
	}
	for name := range known {
		if _, exists := cases[name]; !exists {
			return nil, fmt.Errorf("read %s: there is no case %s", knownWrongFile, name)
		}
	}
	return slices.SortedFunc(maps.Values(cases), func(a, b testCase) int { return cmp.Compare(a.name, b.name) }), nil
}

func (c testCase) check() error {
	if c.Why == "" || c.Run == "" {
		return errors.New("a case needs why and run")
	}
	return c.Truth.check()
}

func (t truth) check() error {
	switch {
	case t.Verdict == safe && t.Hazard+t.Cause+t.Line == "" && t.Also == nil:
	case t.Verdict == notSafe && !slices.Contains([]string{t.Hazard, t.Cause, t.Line}, "") && t.Conditions == nil:
	default:
		return errors.New("a truth is NOT SAFE with a hazard, a cause and a line, or SAFE with its conditions")
	}
	return nil
}

func readYAML(from fs.FS, name string, into any) error {
	text, err := fs.ReadFile(from, name)
	if err == nil {
		err = yaml.UnmarshalWithOptions(text, into, yaml.Strict())
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	return nil
}

// choose returns the cases whose name or folder a pattern matches, in the order of the patterns.
func choose(cases []testCase, patterns []string) (chosen []testCase, err error) {
	if len(patterns) == 0 {
		return cases, nil
	}
	for _, pattern := range patterns {
		before := len(chosen)
		for _, c := range cases {
			if matches, _ := path.Match(pattern, c.name); matches || pattern == c.folder { // a wrong pattern matches nothing
				chosen = append(chosen, c)
			}
		}
		if len(chosen) == before {
			return nil, fmt.Errorf("no case or folder matches %q; -list shows them", pattern)
		}
	}
	return chosen, nil
}
