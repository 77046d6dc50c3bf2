package footprint

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/labs"
)

var (
	word = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`[\pL\pN_]+`) })
	date = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\d{4}[-/]\d\d|\d\d:\d\d|^20\d\d[01]\d[0-3]\d`) })
)

// Words splits a text into its words and numbers.
func Words(text string) []string { return word().FindAllString(text, -1) }

// isTime reports whether a value looks like a date, or like a Unix time between 2023 and 2033 in any usual unit. Two
// messages may share such a value by chance.
func isTime(value string) bool {
	n, err := strconv.ParseFloat(value, 64)
	if err != nil {
		return date().MatchString(value)
	}
	return slices.ContainsFunc([]float64{1, 1e3, 1e6, 1e9}, func(unit float64) bool { return n/unit > 1.7e9 && n/unit < 1.99e9 })
}

// AmountOf also reads PostgreSQL's money, as in -$1,200.00.
func AmountOf(value string) (n float64, ok bool) {
	if strings.HasPrefix(strings.TrimPrefix(value, "-"), "$") {
		value = strings.ReplaceAll(strings.Replace(value, "$", "", 1), ",", "")
	}
	if value == "" || value[0] > '9' { // also NaN and Infinity
		return 0, false
	}
	n, err := strconv.ParseFloat(value, 64)
	return n, err == nil && !math.IsInf(n, 0)
}

// decimal hides the rounding errors of a sum.
func decimal(n float64) string { return strconv.FormatFloat(math.Round(n*1e6)/1e6, 'f', -1, 64) }

// Count returns a text such as "no row", "1 file" or "2 rows".
func Count(n int, noun string) string {
	switch {
	case n == 0:
		return "no " + noun
	case n == 1:
		return "1 " + noun
	case noun == "entry":
		return fmt.Sprintf("%d entries", n)
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Noun returns the word for a row in a kind of store.
func Noun(kind labs.ProbeKind) string {
	switch kind {
	case labs.ProbeMongo:
		return "document"
	case labs.ProbeRedis, labs.ProbeFile:
		return "entry"
	}
	return "row"
}
