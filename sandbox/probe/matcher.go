package probe

import (
	"bytes"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mqlab/mqlab/internal/digits"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// Matcher finds the numbers of a lab's messages in any text. Only the number is matched, because
// the program may store a message under another name.
type Matcher struct {
	numbers  sync.Map     // a set; any goroutine may search it, whatever locks it holds
	shortest atomic.Int64 // length of a number, or 0 before the first
	binary   []byte       // precedes the number in the 16 bytes of a message's UUID; nil without {uuid}
	width    int          // of a number that may touch other digits; else 0
}

// touchesDigit reports whether a number is a part of a longer one, as in the template 0000-000{n}.
func touchesDigit(template string) bool {
	for _, digit := range strings.Split("0123456789", "") {
		for _, text := range []string{digit + scenario.Placeholder, scenario.Placeholder + digit, scenario.UUIDPlaceholder + digit} {
			if strings.Contains(template, text) {
				return true
			}
		}
	}
	return false
}

// NewMatcher returns a matcher for the messages of a scenario. The matcher knows no number yet.
func NewMatcher(sc *scenario.Scenario) *Matcher {
	m := &Matcher{}
	if touchesDigit(sc.Templates()) {
		m.width = len(strconv.FormatInt(scenario.FreshNumber(), 10))
	}
	if strings.Contains(sc.Templates(), scenario.UUIDPlaceholder) {
		m.binary, _ = hex.DecodeString(strings.ReplaceAll(scenario.UUIDMiddle, "-", "")) // a constant
	}
	return m
}

// Add makes a message's number known.
func (m *Matcher) Add(number string) {
	for length := int64(len(number)); ; {
		if known := m.shortest.Load(); known != 0 && known <= length || m.shortest.CompareAndSwap(known, length) {
			break
		}
	}
	m.numbers.Store(number, true)
}

// Forget drops all numbers.
func (m *Matcher) Forget() { m.numbers.Clear() }

func (m *Matcher) has(number string) bool {
	_, found := m.numbers.Load(number)
	return found
}

// Find returns the known numbers in a text, in ascending order and without repetition.
func (m *Matcher) Find(text []byte) []string { return distinct(m.occurrences(text)) }

// Count returns how often the rows of a probe show each message. A record may name its message
// twice and counts once. In a row that lists several messages, each mention counts.
func (m *Matcher) Count(rows []string) map[string]int {
	times := map[string]int{}
	for _, row := range rows {
		numbers := m.occurrences([]byte(row))
		if len(distinct(numbers)) == 1 {
			numbers = numbers[:1]
		}
		for _, n := range numbers {
			times[n]++
		}
	}
	return times
}

func (m *Matcher) occurrences(text []byte) (found []string) {
	const lastGroup = 6 // bytes
	if m.binary != nil {
		for _, rest := range bytes.Split(text, m.binary)[1:] {
			if n := strings.TrimLeft(hex.EncodeToString(rest[:min(len(rest), lastGroup)]), "a"); m.has(n) {
				found = append(found, n)
			}
		}
	}
	shortest := int(m.shortest.Load())
	if shortest == 0 {
		return nil
	}
	for start, end := range digits.Runs(text, shortest) {
		if n := m.numberIn(text[:end], start); n != "" {
			found = append(found, n)
		}
	}
	return found
}

// escape matches an escaped character at the end of a text: in a URL, perhaps encoded twice, in a
// mail, or in a string literal.
var escape = lazy.Regexp(`((%|%25|=|\\x)[[:xdigit:]]{2}|\\u[[:xdigit:]]{4}|\\U[[:xdigit:]]{8}|\\[0-7]{3})$`)

const longestEscape = len(`\U0001f600`)

// numberIn returns the known number in the digits text[start:], or "". The first digits may belong
// to an escape, as in Order%20123.
func (m *Matcher) numberIn(text []byte, start int) string {
	for i := start; m.width > 0 && i+m.width <= len(text); i++ {
		if n := text[i : i+m.width]; m.has(string(n)) {
			return string(n)
		}
	}
	for i := start; i < min(len(text), start+longestEscape); i++ {
		if m.has(string(text[i:])) && (i == start || escape().Match(text[max(0, i-longestEscape):i])) {
			return string(text[i:])
		}
	}
	return ""
}

func distinct(numbers []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(numbers)))
}
