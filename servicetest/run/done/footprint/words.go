package footprint

import (
	"slices"
	"strconv"

	"github.com/mqlab/mqlab/internal/lazy"
)

var date = lazy.Regexp(`\d{4}[-/]\d\d|\d\d:\d\d|^20\d\d[01]\d[0-3]\d`)

// longestSearched is in bytes.
const longestSearched = 4096

// isTime reports whether a value looks like a date, or like a Unix time between 2023 and 2033 in any usual unit. Two
// messages may share such a value by chance.
func isTime(value string) bool {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return date().MatchString(value[:min(len(value), longestSearched)])
	}
	return slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, func(unit float64) bool { return n/unit > 1.7e9 && n/unit < 1.99e9 })
}
