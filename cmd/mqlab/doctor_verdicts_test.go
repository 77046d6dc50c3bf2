package main

import (
	"errors"
	"strings"
	"testing"
)

func TestWordsOnAMac(t *testing.T) {
	t.Parallel()
	why := errors.New("tracing needs Linux")
	for text, wants := range map[string][]string{
		verdictTable(why, containers{architecture: "arm64"}): {
			"COMMAND\tnone: tracing needs Linux\n", "--image\tSAFE, ", "linux/arm64",
		},
		verdictTable(nil, containers{missing: errors.New("no engine")}): {"COMMAND\tSAFE, ", "--image\tnone: no engine\n"},
	} {
		for _, want := range wants {
			if !strings.Contains(text, want) {
				t.Errorf("the text lacks %q:\n%s", want, text)
			}
		}
	}
}
