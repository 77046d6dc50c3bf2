package outcome

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs"
)

// isTemporary reports whether an extra file is one that a fault has kept the program from removing. That needs evidence:
// without a fault, the program must write such a file too.
func (c *comparison) isTemporary(r *row) bool {
	switch {
	case c.written[slot{Place: r.place}]:
		return true
	case !c.isUsualFile(r.place.Name):
		return false
	case r.owner == "":
		return true
	}
	// A file that mentions a message only in its content may be the draft of another file.
	isFile := func(t Table) bool { return t.Kind == labs.ProbeFile }
	leavesFiles := slices.ContainsFunc(slices.Collect(maps.Values(c.want.Tables)), isFile)
	return leavesFiles && !strings.Contains(r.Values["path"], r.owner)
}

// isUsualFile reports whether a run without a fault has changed a file of that name, or one with another random name.
func (c *comparison) isUsualFile(name string) bool {
	return slices.Contains(c.restarts, name) || slices.ContainsFunc(c.want.Files, func(usual string) bool {
		isRandom := !slices.Contains(c.got.Files, usual)
		return usual == name || isRandom && sameButForAName(usual, name)
	})
}

// sameButForAName reports whether two paths differ only in one element, and there only before or after the last dot.
func sameButForAName(a, b string) bool {
	as, bs := strings.Split(a, "/"), strings.Split(b, "/")
	if len(as) != len(bs) {
		return false
	}
	for i, x := range as {
		if y := bs[i]; x != y {
			sameStem := strings.TrimSuffix(x, filepath.Ext(x)) == strings.TrimSuffix(y, filepath.Ext(y))
			return (sameStem || filepath.Ext(x) == filepath.Ext(y)) && slices.Equal(as[i+1:], bs[i+1:])
		}
	}
	return true
}
