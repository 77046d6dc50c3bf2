package digits

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

func TestAllAgreesWithARegularExpression(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for least := 1; least <= 5; least++ {
		pattern := regexp.MustCompile(fmt.Sprintf(`\d{%d,}`, least))
		for range 2000 {
			text := make([]byte, r.IntN(20))
			for i := range text {
				text[i] = "0099/:a\xff"[r.IntN(8)]
			}
			if got, want := All(string(text), least), pattern.FindAllString(string(text), -1); !slices.Equal(got, want) {
				t.Fatalf("%q has the runs %q of %d digits, want %q", text, got, least, want)
			}
		}
	}
}
