package store

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// This file reads the values of rows, and names their numbers for the user.

var wordOrNumber = lazy.Regexp(`[\pL\pN_]+`)

// Words splits a text into its words and numbers.
func Words(text string) []string { return wordOrNumber().FindAllString(text, -1) }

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
func Noun(kind scenario.ProbeKind) string {
	switch kind {
	case scenario.ProbeMongo:
		return "document"
	case scenario.ProbeRedis, scenario.ProbeFile:
		return "entry"
	}
	return "row"
}

// Holds reports whether a row has a body as a whole value, or spread over fields. A sentence that quotes it is a log line.
func Holds(row Row, body string) bool {
	var found []string
	wanted := Words(body)
	for column, value := range row.Values {
		if strings.TrimSpace(value) == strings.TrimSpace(body) {
			return body != ""
		}
		if Within(Words(value), wanted) {
			found = append(found, Words(column+" "+value)...)
		}
	}
	return strings.ContainsAny(body, "{<=") && Within(wanted, found)
}

// Within reports whether a list of words has each of some others.
func Within(some, all []string) bool {
	has := make(map[string]bool, len(all))
	for _, word := range all {
		has[word] = true
	}
	return !slices.ContainsFunc(some, func(word string) bool { return !has[word] })
}
