package store

import (
	"cmp"
	"math"
)

// LongestValue bounds the characters of a value in the text of a difference.
const LongestValue = 40

// Contrast cuts two long values around the place where they begin to differ.
func Contrast(want, got string) (_, _ string) {
	a, b := []rune(want), []rune(got)
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	if max(len(a), len(b)) > LongestValue && common > LongestValue/2 {
		from := common - LongestValue/4
		want, got = "…"+string(a[from:]), "…"+string(b[from:])
	}
	return Shortened(want), Shortened(got)
}

// IsTotal reports whether two values may be a total that a few messages have changed. A report must show those, even if
// an older row has the same number. Two phone numbers or account numbers are further apart.
func IsTotal(want, got string) bool {
	const largestChange = 1e6
	a, isAmount := AmountOf(want)
	b, alsoAmount := AmountOf(got)
	return isAmount && alsoAmount && math.Abs(a-b) < largestChange
}

// Shortened cuts a long value.
func Shortened(value string) string {
	if text := []rune(value); len(text) > LongestValue {
		return string(text[:LongestValue]) + "…"
	}
	return cmp.Or(value, "empty")
}
