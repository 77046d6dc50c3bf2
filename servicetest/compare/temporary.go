package compare

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// isTemporary reports whether an extra file is one that a fault has kept the program from removing. That needs evidence:
// without a fault, the program must remove such a file, or write the same at each start.
func (c *comparison) isTemporary(r *row) bool {
	switch {
	case c.written[slot{TableID: r.place}]:
		return true
	case !c.isDraft(r.place.Name) && !c.comesWithAStart(r):
		return false
	case r.owner == "":
		return true
	}
	// A file that mentions a message only in its content may be the draft of another file.
	isFile := func(t Table) bool { return t.Kind == scenario.ProbeFile }
	leavesFiles := slices.ContainsFunc(slices.Collect(maps.Values(c.want.Tables)), isFile)
	return leavesFiles && !strings.Contains(r.Values["path"], r.owner)
}

// isDraft reports whether the reference has removed a file of that name, or has had one with another random name.
func (c *comparison) isDraft(name string) bool {
	isVariant := func(usual string) bool { return isRandomVariant(usual, name, c.got.Files) }
	return slices.Contains(c.want.Removed, name) || slices.ContainsFunc(c.want.Files, isVariant)
}

// comesWithAStart reports whether a start of the idle program leaves such a line, as in a file with its process ID.
func (c *comparison) comesWithAStart(r *row) bool {
	if c.restarted == nil {
		return false
	}
	return slices.ContainsFunc(c.restarted.rows[r.place], func(o *row) bool { return maps.EqualFunc(r.Values, o.Values, sameShape) })
}

// isRandomVariant reports whether a path is like a usual one but for random names. A name is random if none of the files
// of the other run has it. The names may differ before or after their last dot.
func isRandomVariant(usual, path string, others []string) bool {
	as, bs := strings.Split(usual, "/"), strings.Split(path, "/")
	if len(as) != len(bs) {
		return false
	}
	for i, a := range as {
		if a == bs[i] {
			continue
		}
		prefix := strings.Join(as[:i+1], "/")
		recurs := slices.ContainsFunc(others, func(o string) bool { return o == prefix || strings.HasPrefix(o, prefix+"/") })
		if recurs || !sameStemOrExtension(a, bs[i]) {
			return false
		}
	}
	return usual != path
}

func sameStemOrExtension(a, b string) bool {
	x, y := filepath.Ext(a), filepath.Ext(b)
	return x == y || strings.TrimSuffix(a, x) == strings.TrimSuffix(b, y)
}
