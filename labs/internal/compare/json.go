package compare

import (
	"encoding/json"
	"strings"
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
		list = append(list, savedTable{p, all[p]})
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
		all.Add(t.TableID, t.Table)
	}
	return nil
}

func (a attribute) MarshalText() ([]byte, error) { return []byte(a.kind + ":" + a.name), nil }

func (a *attribute) UnmarshalText(text []byte) error {
	a.kind, a.name, _ = strings.Cut(string(text), ":")
	return nil
}
