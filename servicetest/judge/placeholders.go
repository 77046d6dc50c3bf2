package judge

import (
	"fmt"

	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
)

// placeholders returns a gap for each place in which two experiments have left the same value instead of a random one.
// A recovery may write such a value, which then no reference shows.
func placeholders(faults []Finding) (gaps []history.Gap) {
	firstIn := map[compare.RandomValue]string{}
	for _, f := range faults {
		for _, v := range f.Random {
			first, repeats := firstIn[v]
			if !repeats {
				firstIn[v] = f.Trial.Fault.Name
				continue
			}
			const why = "without a fault its values are random, but the faults %q and %q have left the same one, so it may be a placeholder"
			gaps = WithGaps(gaps, []history.Gap{{Place: v.Place, Why: fmt.Sprintf(why, first, f.Trial.Fault.Name), Differs: true}})
		}
	}
	return gaps
}
