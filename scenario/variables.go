package scenario

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
)

// Variable returns the text by which a test refers to a variable of mqlab's environment.
func Variable(name string) string { return "${env." + name + "}" }

var variable = regexp.MustCompile(`\$\{env\.(\w+)\}`)

// WithSettings returns a copy of a lab with a test. change replaces the settings that may refer to
// variables. It gets the words of the command, and then each other list or single text.
func (l *Lab) WithSettings(change func([]string) []string) *Lab {
	c, test := *l, *l.Scenario.Test
	sc := &c.Scenario
	sc.Test, c.Fixtures = &test, map[string]Fixture{}
	lists := []*[]string{&test.Command, &test.Env, &test.MoreProbes, &test.Events, &test.Invariants, &test.Ignore, &test.Servers, &test.Reach, &test.Copies, &sc.Headers}
	texts := []*string{&test.Probe, &test.Request, &test.Setup, &sc.Seed, &sc.Send, &sc.Key, &sc.Message}
	test.Next, test.Samples = slices.Clone(test.Next), withTexts(test.Samples, change)
	test.Earlier = withTexts(test.Earlier, change)
	if test.Producer != nil {
		test.Producer = new(*test.Producer)
		lists = append(lists, &test.Producer.Command, &test.Producer.Env)
	}
	for i := range test.Next {
		n := &test.Next[i]
		lists, texts = append(lists, &n.Headers), append(texts, &n.Message, &n.Request, &n.Send)
	}
	for _, list := range lists {
		*list = change(slices.Clone(*list))
	}
	for _, text := range texts {
		*text = change([]string{*text})[0]
	}
	c.Make(c.First)
	return &c
}

// Expanded returns a copy of a lab with a test, with the values of the variables that the test refers to.
func (l *Lab) Expanded(lookup func(name string) (string, bool)) (expanded *Lab, err error) {
	expanded = l.WithSettings(func(texts []string) []string {
		written := slices.Clone(texts)
		for i, text := range written {
			texts[i] = variable.ReplaceAllStringFunc(text, func(reference string) string {
				name := variable.FindStringSubmatch(reference)[1]
				value, set := lookup(name)
				if !set {
					place := text
					if text == reference && i > 0 {
						place = written[i-1] + " " + text
					}
					err = cmp.Or(err, fmt.Errorf("set the variable %s, which the test needs in %.200q", name, place))
				}
				return value
			})
		}
		return texts
	})
	return expanded, err
}
