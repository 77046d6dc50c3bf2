package operation

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

const tableName = "\\s+([\\w.\"`$]+)"

var (
	sqlComment = lazy.Regexp(`(?s)/\*.*?\*/|--[^\n]*`)
	sqlChange  = lazy.Regexp(`(?is)^(?:WITH\b.*?[()]\s*)??` +
		`((?:INSERT|REPLACE|MERGE)(?:\s+IGNORE)?\s+INTO|DELETE\s+FROM|UPDATE)(?:\s+ONLY)?` + tableName +
		`(?:(?:\s+AS)?(?:\s+\w+)??\s+(SET\s+[\w."]+(?-i:\s*=\s*'[a-z_]{1,16}')?))?`)
	sqlSource  = lazy.Regexp(`(?is)^(?:SELECT|WITH)\b.*?\bFROM` + tableName)
	sqlWords   = lazy.Regexp(`^[A-Za-z_]+(\s+[A-Za-z_][\w.]*){0,2}`)
	namesTable = lazy.Regexp(`^(INSERT|REPLACE|MERGE|DELETE|UPDATE) `)
)

// brief returns the verb and the table of a statement. An update also has its first column, and that
// column's value if it looks like a state.
func brief(statement string) string {
	text := strings.TrimSpace(sqlComment().ReplaceAllString(statement[:min(len(statement), 4<<10)], " "))
	unquote := strings.NewReplacer(`"`, "", "`", "").Replace
	if m := sqlChange().FindStringSubmatch(text); m != nil {
		return strings.Join(strings.Fields(strings.ToUpper(m[1])+" "+unquote(m[2])+" "+unquote(m[3])), " ")
	}
	if m := sqlSource().FindStringSubmatch(text); m != nil {
		return "SELECT FROM " + unquote(m[1])
	}
	return sqlWords().FindString(text)
}

// TableOf returns the table in the name of an SQL statement that changes it, in lower case.
func TableOf(name string) string {
	verbAndTable, _, _ := strings.Cut(strings.ToLower(name), " set ")
	return verbAndTable[strings.LastIndexByte(verbAndTable, ' ')+1:]
}

// Main returns the operation that gives a write its name: a commit, or else the first change to a table, or
// else the first operation of the most weight. ops must not be empty.
func Main(ops []Operation) Operation {
	rank := func(o Operation) int {
		return slices.Index([]bool{o.Effect == Commit, namesTable().MatchString(o.Name), o.Effect == Change, o.Text != "", o.Name != "", true}, true)
	}
	return slices.MinFunc(ops, func(a, b Operation) int { return rank(a) - rank(b) })
}
