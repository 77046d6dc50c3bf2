package probe

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

func isTimes(name string) bool { return strings.EqualFold(name, "times") }

// repeated returns a row as often as an amount fits into a total. It serves programs that keep
// totals instead of rows.
func repeated(row, total, amount string) ([]string, error) {
	const most, roundingError = 1000, 1e-9
	sum, err := strconv.ParseFloat(strings.TrimSpace(total), 64)
	each, _ := strconv.ParseFloat(amount, 64) // scenario.CutTimes returns only numbers
	n := math.Round(sum / each)
	isCount := math.Abs(sum/each-n) < roundingError && n >= 0 && n <= most
	if err != nil || !isCount {
		return nil, fmt.Errorf(
			"%.40q is not a valid value for times: divide the total by the amount that each message adds", total)
	}
	return slices.Repeat([]string{row}, int(n)), nil
}
