package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

type object = map[string]any

// TestControl takes a kind of data out of the recorded looks, as if mqlab could not read it. The defect then stays hidden,
// and the control alone must rule out SAFE.
func TestControl(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		blind func(look object)
		step  string
	}{
		"trial-without-end": {withoutExpiries, `"EXPIRE trial:order-#" at trial.py:17`},
		"stale-ranking":     {withoutTable("ranking"), `"REFRESH MATERIALIZED VIEW" at ranking.py:15`},
		"gzip-archive":      {withoutUnpacking, `"write [^"]*.gz" at archive.py:\d+`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			said, printed, err := judgeAgain(blinded(t, name, c.blind))
			if err != nil {
				t.Fatal(err)
			}
			names := regexp.MustCompile("mqlab would not notice the loss of the step " + c.step)
			if said.verdict != "PASSED" || !names.Match(printed) {
				t.Errorf("mqlab says %s, want PASSED and a note that matches %s:\n%s", said.verdict, names, printed)
			}
		})
	}
}

// blinded returns a recording in which a function has changed each look.
func blinded(t *testing.T, name string, blind func(look object)) []byte {
	t.Helper()
	text, err := readRecording("testdata", name)
	if err != nil {
		t.Fatal(err)
	}
	var whole any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&whole); err != nil {
		t.Fatal(err)
	}
	eachObject(whole, func(o object) {
		if _, isLook := o["Tables"].([]any); isLook {
			blind(o)
		}
	})
	if text, err = json.Marshal(whole); err != nil {
		t.Fatal(err)
	}
	return text
}

func eachObject(value any, visit func(object)) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			eachObject(element, visit)
		}
	case object:
		visit(v)
		for _, field := range v {
			eachObject(field, visit)
		}
	}
}

func withoutExpiries(look object) {
	eachObject(look, func(row object) {
		if values, isRow := row["Values"].(object); isRow {
			delete(values, "expiry")
			delete(row, "Until")
			row["Expires"] = false
		}
	})
}

func withoutTable(name string) func(object) {
	return func(look object) {
		look["Tables"] = slices.DeleteFunc(look["Tables"].([]any), func(table any) bool { return table.(object)["Name"] == name })
	}
}

// withoutUnpacking leaves only a digest of each gzip file. It differs from run to run, because the file holds a time.
func withoutUnpacking(look object) {
	for _, table := range look["Tables"].([]any) {
		t := table.(object)
		if name := t["Name"].(string); strings.HasSuffix(name, ".gz") {
			digest := sha256.Sum256(fmt.Append(nil, look["Began"], t["After"]))
			t["After"] = []any{object{"Key": name, "Values": object{"path": name, "content": fmt.Sprintf("sha256:%x", digest)}}}
		}
	}
}
