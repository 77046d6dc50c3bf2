package source

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestEncodeRoundTrip(t *testing.T) {
	t.Parallel()
	type item struct {
		Text  string   `json:"text"`
		Words []string `json:"words"`
		Wait  Duration `json:"wait"`
	}
	type document struct {
		Text  string `json:"text"`
		Inner *item  `json:"inner"`
		Items []item `json:"items"`
	}
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"", "a", "no", "null", "1", "1e3", " ", "'", `"`, `\`, "\n", "\r", "\t", "\x00", "\x1b", ": ", " #", "{n}", "[", ",", "*", "&", "-", "---", "é", "😀", "\u202e", "\ufeff"}
	text := func() (s string) {
		for range random.IntN(5) {
			s += pieces[random.IntN(len(pieces))]
		}
		return s
	}
	for range 3000 {
		one := item{text(), []string{text(), text()}, Duration(1 + random.Int64N(1e10))}
		want, got := document{text(), &one, []item{one}}, document{}
		if _, err := Decode(File{Text: Encode(want)}, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s\nreads back as\n%s\n%v", Encode(want), Encode(got), err)
		}
	}
}
