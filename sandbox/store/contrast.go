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

// HidePair hides a column's values without and with a fault, unless they are a total that differs, which a report must
// show even if an older row has the same number. was is the value before the test, or "" in a new row.
func HidePair(hide func(string) string, was, want, got string) (_, _ string) {
	const largestChange, longestByChance = 1e6, 3 // two phone numbers are further apart, and a PIN has more digits
	start, _ := AmountOf(was)
	a, isAmount := AmountOf(want)
	b, alsoAmount := AmountOf(got)
	isRunningTotal := start != 0 && math.Abs(a-b) < largestChange
	isShort := max(len(want), len(got)) <= longestByChance
	if isAmount && alsoAmount && (isRunningTotal || isShort) {
		return want, got
	}
	return hide(want), hide(got)
}

// Shortened cuts a long value.
func Shortened(value string) string {
	if text := []rune(value); len(text) > LongestValue {
		return string(text[:LongestValue]) + "…"
	}
	return cmp.Or(value, "empty")
}
