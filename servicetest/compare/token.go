package compare

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/store"
)

// token is a word, a number or a time in a value.
type token struct {
	text     string
	from, to int
}

var (
	timeToken = lazy.Regexp(`\b\d{4}[-/]\d\d[-/]\d\d([T ]\d\d:\d\d(:\d\d([.,]\d+)?)?(Z| ?[+-]\d\d(:?\d\d)?)?|T\d\d)?\b|\b\d\d:\d\d:\d\d(\.\d+)?`)
	// wordToken keeps a random ID in one piece, whichever signs it happens to have.
	wordToken = lazy.Regexp(`[A-Za-z0-9+/]{20,}[\w=-]*|-?\d+\.\d+(e[+-]?\d+)?|[\pL\pN_-]+`)
	uuid      = lazy.Regexp(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)
	plainWord = lazy.Regexp(`^([A-Z_-]+|([A-Z]?[a-z_-]{2,})+)$`)
)

const allDigits = "0123456789"

// mayHaveTime rules out most texts cheaply. A time has a long number, or a separator between digits.
func mayHaveTime(text string) bool {
	const unixTime = 10 // digits
	for from, to := range digits.Runs(text, 1) {
		isSeparated := to+1 < len(text) && strings.IndexByte("-/:.", text[to]) >= 0 && strings.IndexByte(allDigits, text[to+1]) >= 0
		if to-from >= unixTime || isSeparated {
			return true
		}
	}
	return false
}

func tokensOf(value string) (tokens []token) {
	done := 0
	addWords := func(until int) {
		for _, at := range wordToken().FindAllStringIndex(value[done:until], -1) {
			from, to := done+at[0], done+at[1]
			tokens = append(tokens, token{value[from:to], from, to})
		}
	}
	var times [][]int
	if mayHaveTime(value) {
		times = timeToken().FindAllStringIndex(value, -1)
	}
	for _, at := range times {
		addWords(at[0])
		tokens, done = append(tokens, token{value[at[0]:at[1]], at[0], at[1]}), at[1]
	}
	addWords(len(value))
	return tokens
}

// slot is the place of a token in a column. It counts from the last fixed word, so that it holds for each element of a
// list, and so that the ID in a line of text can be masked without the amount beside it.
type slot struct {
	TableID
	column, after string
	distance      int
}

func firstSlot(p TableID, column string) slot {
	return slot{TableID: p, column: moment.General(column)}
}

func (s slot) next(t token, masked bool) slot {
	if masked || strings.ContainsAny(t.text, allDigits) {
		s.distance++
	} else {
		s.after, s.distance = t.text, 0
	}
	return s
}

const day = 24 * time.Hour

// timeOf reads a date, or a Unix time in any usual unit. A time of day alone stands for the present.
func timeOf(text string, now time.Time) (_ time.Time, ok bool) {
	if n, isNumber := store.AmountOf(text); isNumber {
		for _, unit := range []float64{1, 1e3, 1e6, 1e9} {
			if seconds := n / unit; seconds > 1e9 && seconds < 5e9 {
				return time.Unix(int64(seconds), 0), true
			}
		}
		return time.Time{}, false
	}
	if !mayHaveTime(text) || timeToken().FindString(text) != text {
		return time.Time{}, false
	}
	// A program keeps its time zone, so the zone plays no part in a difference.
	const layout = "2006-01-02T15:04:05"
	text = strings.NewReplacer("/", "-", " ", "T").Replace(text)
	for length := len(layout); length >= len(time.DateOnly); length -= len(":05") {
		if t, err := time.Parse(layout[:length], text[:min(length, len(text))]); err == nil {
			return t, true
		}
	}
	return now.Truncate(time.Second), true
}

// serialOf returns the number at the end of a token, as in INV-0017.
func serialOf(text string) (int64, bool) {
	n, err := strconv.ParseInt(text[len(strings.TrimRight(text, allDigits)):], 10, 64)
	return n, err == nil
}

// shortestID is in characters. A shorter text, or a number with fewer than twice as many digits, may be an amount.
const shortestID = 6

// looksGenerated reports whether a token that differs from run to run is an ID, and not an amount, a state or a date.
func looksGenerated(text string) bool {
	if timeToken().FindString(text) == text {
		return false
	}
	if strings.Trim(text, allDigits+"-.") == "" {
		whole, _, _ := strings.Cut(text, ".")
		return len(whole) >= 2*shortestID
	}
	return len(text) >= shortestID && !plainWord().MatchString(text)
}

// blank reports whether a value is what a column has before anything is written to it.
func blank(value string) bool {
	n, isAmount := store.AmountOf(value)
	return isAmount && n == 0 || slices.Contains([]string{"", "null", "false", "[]", "{}"}, value)
}
