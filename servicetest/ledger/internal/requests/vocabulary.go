package requests

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// vocabulary holds the words in the writes of a kind, as of the baseline run. A program may record a failure in a
// table of its usual work, and only a new word such as "failed" then tells the two writes apart.
type vocabulary struct {
	Words  map[string]bool
	Steady int // the writes since the latest new word
}

var word = regexp.MustCompile(`\pL{4,}`)

func wordsOf(ops []operation.Operation) (words []string) {
	for _, op := range ops {
		texts := slices.DeleteFunc(append([]string{op.Text}, op.Args...), func(text string) bool { return !utf8.ValidString(text) })
		words = append(words, word.FindAllString(moment.General(strings.Join(texts, " ")), timing.MostWork)...)
	}
	return words
}

// with returns the vocabulary after a further write.
func (v vocabulary) with(words []string) vocabulary {
	v.Steady++
	if v.Words == nil {
		v.Words = map[string]bool{}
	}
	for _, w := range words {
		if !v.Words[w] {
			v.Words[w], v.Steady = true, 0
		}
	}
	return v
}

// lacks reports whether a write has a new word. That means nothing if the usual writes have random words too.
func (v vocabulary) lacks(words []string) bool {
	return v.Steady >= timing.Few && slices.ContainsFunc(words, func(w string) bool { return !v.Words[w] })
}

func (t *Test) learnWords(m moment.Moment, ops []operation.Operation) {
	if m.SQL && units.ChangesMessage(m) {
		t.vocabularies[m.Aim()] = t.vocabularies[m.Aim()].with(wordsOf(ops))
	}
}

// HasNewWord reports whether a held write has a word that the like writes of the baseline run lack.
func (d *Decoder) HasNewWord(m moment.Moment) bool {
	return d.test.vocabularies[m.Aim()].lacks(wordsOf(d.exchangeOf(m).ops))
}
