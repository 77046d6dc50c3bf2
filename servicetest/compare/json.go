package compare

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/mqlab/mqlab/sandbox/store"
)

// JSON allows only texts as the keys of a map, so the maps of a saved run need a form of their own.

type savedTable struct {
	TableID
	Table
}

// MarshalJSON writes a list.
func (all Tables) MarshalJSON() ([]byte, error) {
	var list []savedTable
	for _, p := range all.ids() {
		list = append(list, savedTable{p, all[p].withTexts(quoteBinary)})
	}
	return json.Marshal(list)
}

// UnmarshalJSON reads that list.
func (all *Tables) UnmarshalJSON(data []byte) error {
	var list []savedTable
	if err := json.Unmarshal(data, &list); err != nil {
		return err
	}
	for _, t := range list {
		all.Add(t.TableID, t.withTexts(unquoteBinary))
	}
	return nil
}

// quoted begins a text that JSON could not hold, because it is no UTF-8.
const quoted = "\x00quoted"

func quoteBinary(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	return quoted + strconv.Quote(text)
}

func unquoteBinary(text string) string {
	rest, isQuoted := strings.CutPrefix(text, quoted)
	if binary, err := strconv.Unquote(rest); isQuoted && err == nil {
		return binary
	}
	return text
}

// withTexts returns a copy in which a function has replaced each key and each value.
func (t Table) withTexts(replace func(string) string) Table {
	for _, rows := range []*[]store.Row{&t.Before, &t.After, &t.Keyed, &t.Late} {
		*rows = slices.Clone(*rows)
		for i, r := range *rows {
			r.Key, r.Values = replace(r.Key), maps.Clone(r.Values)
			for column, value := range r.Values {
				r.Values[column] = replace(value)
			}
			(*rows)[i] = r
		}
	}
	return t
}

func (a attribute) MarshalText() ([]byte, error) { return []byte(a.kind + ":" + a.name), nil }

func (a *attribute) UnmarshalText(text []byte) error {
	a.kind, a.name, _ = strings.Cut(string(text), ":")
	return nil
}
