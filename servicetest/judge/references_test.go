package judge

import (
	"reflect"
	"testing"

	"github.com/mqlab/mqlab/servicetest/compare"
)

func TestSomeFailedRequestsMayHaveFinished(t *testing.T) {
	failed := []string{"1", "2"}
	harm := func(number string) compare.Difference {
		return compare.Difference{Number: number, Weight: compare.Harmful}
	}
	for name, c := range map[string]struct {
		differences []compare.Difference
		want        [][]string
	}{
		"one differs":          {[]compare.Difference{harm("2")}, [][]string{failed, {"2"}}},
		"both differ":          {[]compare.Difference{harm("1"), harm("2")}, [][]string{failed}},
		"a shared row differs": {[]compare.Difference{harm("")}, [][]string{failed}},
		"only bookkeeping":     {[]compare.Difference{{Number: "2", Weight: compare.Bookkeeping}}, [][]string{failed}},
	} {
		if got := possiblyVoid(failed, c.differences); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
