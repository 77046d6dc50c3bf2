package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/sandbox/store"
)

// Put is a PUT request to a mock. It replaces the earlier ones to its URL, unless several messages share that URL, as
// they do with a bulk endpoint.
type Put struct {
	Mock       TableID
	Line, Body string
}

// endpoint is the URL of some PUT requests.
type endpoint struct {
	mock TableID
	line string
}

// putCounts counts the requests to each URL without a message's number, by the message in the body or else under "".
func (s *state) putCounts() map[endpoint]map[string]int {
	all := map[endpoint]map[string]int{}
	for _, put := range s.Puts {
		if len(s.numbers.in(put.Line)) > 0 {
			continue
		}
		at := endpoint{put.Mock, put.Line}
		if all[at] == nil {
			all[at] = map[string]int{}
		}
		numbers := slices.Compact(slices.Sorted(slices.Values(s.numbers.in(put.Body))))
		if numbers == nil {
			numbers = []string{""}
		}
		for _, number := range numbers {
			all[at][number]++
		}
	}
	return all
}

// comparePuts compares each request to a shared URL. Only the server knows whether a repeated or a missing one does harm,
// because the URL may also hold a state that each request replaces.
func (c *comparison) comparePuts() {
	want, got := c.want.putCounts(), c.got.putCounts()
	byLine := func(a, b endpoint) int { return cmp.Compare(a.mock.Name+a.line, b.mock.Name+b.line) }
	for _, at := range slices.SortedFunc(maps.Keys(want), byLine) {
		isShared := len(want[at]) > 1 || want[at][""] > 1
		if !isShared || got[at] == nil || c.isHarmed(at.mock) || c.putsWhenIdle(at) { // a URL with an ID is in only one run
			continue
		}
		for _, number := range slices.Sorted(maps.Keys(want[at])) {
			if usual, is := want[at][number], got[at][number]; is != usual {
				c.addPuts(at, number, usual, is)
			}
		}
	}
}

func (c *comparison) putsWhenIdle(at endpoint) bool {
	return c.restarted != nil && c.restarted.putCounts()[at] != nil
}

func (c *comparison) addPuts(at endpoint, number string, usual, is int) {
	d := Difference{Number: number, Weight: Doubtful, at: slot{TableID: at.mock}}
	d.Place, d.Whole, d.Surplus = at.mock.Name, true, is > usual
	d.Text = fmt.Sprintf("%s has got %s to %s, not %d", at.mock.Name, store.Count(is, "request"), strings.TrimPrefix(at.line, "PUT "), usual)
	if number != "" {
		d.Text = "for one message, " + d.Text
	}
	c.found = append(c.found, d)
}
