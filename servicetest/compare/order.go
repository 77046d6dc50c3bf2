package compare

import (
	"fmt"
	"slices"
	"strings"
)

// Order returns the messages of a reference in the order that would explain another run, in which each seems to have
// taken the place of another. That shows in a running balance, for example. The result is nil if there is no such order.
func (n Noise) Order(reference, got *Changes) (numbers []string) {
	places, taken := n.stateOf(reference, got).roles(), n.stateOf(got, reference).roles()
	left := slices.Clone(reference.Numbers)
	for _, number := range reference.Numbers {
		i := slices.IndexFunc(left, func(other string) bool { return slices.Equal(taken[other], places[number]) })
		if i < 0 {
			return nil
		}
		numbers = append(numbers, left[i])
		left = slices.Delete(left, i, i+1)
	}
	return numbers
}

// roles describes the rows of each message without any number.
func (s *state) roles() map[string][]string {
	roles := map[string][]string{}
	for _, r := range s.all() {
		text := uuid().ReplaceAllString(r.text, "") // that of {uuid} has more than the number
		for _, number := range r.mentions {
			text = strings.ReplaceAll(text, number, "")
		}
		for position, number := range append([]string{r.owner}, r.mentions...) {
			roles[number] = append(roles[number], fmt.Sprint(r.place, position, text))
		}
	}
	for number, texts := range roles {
		roles[number] = slices.Compact(slices.Sorted(slices.Values(texts)))
	}
	return roles
}
