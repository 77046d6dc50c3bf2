package source

import (
	"cmp"
	"slices"

	"github.com/goccy/go-yaml/ast"
)

// anchors builds the nodes of a file, and resolves its aliases and merge keys. An alias shares the node
// of its anchor, so a small file cannot fill the memory.
type anchors struct {
	file  File
	nodes map[string]Node
	err   error // the first mistake
}

func (a *anchors) fail(at Place, message string) {
	a.err = cmp.Or(a.err, error(a.file.ErrorAt(at, message)))
}

func (a *anchors) node(n ast.Node) Node {
	switch v := n.(type) {
	case *ast.AnchorNode:
		value := a.node(v.Value)
		a.nodes[v.Name.GetToken().Value] = value
		return value
	case *ast.AliasNode:
		name := v.Value.GetToken().Value
		value, known := a.nodes[name]
		if !known {
			a.fail(placeOf(v.GetToken()), "no anchor &"+Printable(name, '?')+" precedes this alias")
		}
		return value
	case *ast.SequenceNode:
		list := Node{Place: placeOf(n.GetToken()), Kind: List}
		for _, item := range v.Values {
			list.Items = append(list.Items, repaired(a.node(item), item))
		}
		return list
	case ast.MapNode:
		return a.mapping(v, placeOf(n.GetToken()))
	}
	return scalarNode(n)
}

// mapping lets a mapping's own keys win over merged keys, and earlier merges over later merges.
func (a *anchors) mapping(m ast.MapNode, at Place) Node {
	out := Node{Place: at, Kind: Map}
	var merged []Node
	for it := m.MapRange(); it.Next(); {
		switch value := a.node(it.Value()); {
		case !it.Key().IsMergeKey():
			out.Entries = append(out.Entries, Entry{placeOf(it.Key().GetToken()), keyText(it.Key()), value})
		case value.Kind == List:
			merged = slices.Concat(merged, value.Items)
		default:
			merged = append(merged, value)
		}
	}
	taken := map[string]bool{}
	for _, e := range out.Entries {
		taken[e.Key], out.Place = true, out.Entries[0].Place
	}
	for _, other := range merged {
		if other.Kind != Map {
			a.fail(at, "<< takes a mapping, or a list of mappings")
		}
		for _, e := range other.Entries {
			if !taken[e.Key] {
				taken[e.Key], out.Entries = true, append(out.Entries, e)
			}
		}
	}
	return out
}
