package compare

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/mqlab/mqlab/sandbox/store"
)

// withValues returns a run in which each of two messages has left a row with a value.
func withValues(n int, values [2]string) *Changes {
	o := run(n)
	o.Writes = []store.Writes{{Store: "db", Saved: 700, Now: 800, Transactions: true}}
	for i, number := range o.Numbers {
		o.Tables.Add(TableID{Store: "db", Name: "t"}, Table{After: []store.Row{{Values: map[string]string{"m": number, "v": values[i]}}}})
	}
	return o
}

func TestGeneratedValues(t *testing.T) {
	t.Parallel()
	type pair = [2]string
	for name, c := range map[string]struct {
		plain, varied, got pair
		unmasked, differs  bool
	}{
		"binary":                {plain: pair{"\xffa1\x80 b", "\x01\xfeq.\x90z"}, varied: pair{"\x02zz\xf0\xf1\xf2", "k\x81\x82\x83-7"}, got: pair{"\x85abcde", "\x86\x87\x88\x89ab"}},
		"binary and missing":    {plain: pair{"\xffa1\x80 b", "\x01\xfeq.\x90z"}, varied: pair{"\x02zz\xf0\xf1\xf2", "k\x81\x82\x83-7"}, got: pair{"\x85abcde", "null"}, differs: true},
		"a salted hash":         {plain: pair{"$2b$a.cdefghi", "$2b$jklm.op.r"}, varied: pair{"$2b$stuvwxyzA", "$2b$BC.EFGHIJ"}, got: pair{"$2b$K.M.O.Q.S", "$2b$TUVWXYZ01"}},
		"another kind of hash":  {plain: pair{"$2b$a.cdefghi", "$2b$jklm.op.r"}, varied: pair{"$2b$stuvwxyzA", "$2b$BC.EFGHIJ"}, got: pair{"$2b$K.M.O.Q.S", "not generated"}, differs: true},
		"codes of letters":      {plain: pair{"QXZKPA", "MWBTRE"}, varied: pair{"HJDLSU", "CVNYGO"}, got: pair{"FIKEZB", "PLAXWD"}},
		"states":                {plain: pair{"FAILED", "BOOKED"}, varied: pair{"BOOKED", "FAILED"}, unmasked: true},
		"amounts":               {plain: pair{"183920", "472615"}, varied: pair{"905341", "261873"}, unmasked: true},
		"transactions":          {plain: pair{"701", "702"}, varied: pair{"751", "752"}, got: pair{"701", "704"}},
		"no transaction at all": {plain: pair{"701", "702"}, varied: pair{"751", "752"}, got: pair{"701", "0"}, differs: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plain := withValues(1, c.plain)
			n := noNoise().LearnPath(nil, plain).Learn(plain, withValues(2, c.varied), Variation{})
			if (n.Gaps != nil) != c.unmasked {
				t.Fatalf("the gaps are %v", n.Gaps)
			}
			if got := n.Compare(plain, withValues(3, c.got), nil); !c.unmasked && (len(got) > 0) != c.differs {
				t.Errorf("got %q", describe(got))
			}
		})
	}
}

func TestAValueOfTheSnapshotIsNoGeneratedID(t *testing.T) {
	t.Parallel()
	const saved = `-keys {"key":"k","token":"c0000000-aaaa-4bbb-8ccc-dddddddddddd"}`
	rotated := []string{saved, `keys {"key":"k","token":"$a","by":"$1"}`}
	kept := []string{saved, `keys {"key":"k","token":"c0000000-aaaa-4bbb-8ccc-dddddddddddd","by":"$1"}`}
	if got := learned(rotated, nil).Compare(run(3, rotated...), run(4, kept...), nil); Count(got, Harmful) != 1 {
		t.Errorf("got %q", describe(got))
	}
}

func TestBinaryValuesSurviveJSON(t *testing.T) {
	t.Parallel()
	want := withValues(1, [2]string{"\xff\x00a", `"text"`}).Tables
	text, err := json.Marshal(want)
	var got Tables
	if err == nil {
		err = json.Unmarshal(text, &got)
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}
