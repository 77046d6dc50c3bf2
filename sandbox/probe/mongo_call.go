package probe

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/connect"
)

// mongoCall is a call as MongoDB's shell spells it, such as db.orders.find({paid: true}).
type mongoCall struct {
	collection, method string
	args               bson.A
}

var (
	callForm = lazy.Regexp(
		`(?s)^\s*(?:db\.)?(?:getCollection\(["'](.+?)["']\)\.|([^\s()]+)\.)(\w+)\((.*)\)\s*;?\s*$`)
	// shellToken matches the strings, and the parts of the shell's syntax that JSON lacks.
	shellToken = lazy.Regexp(`"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[$\pL_][$\pL\d_.]*\s*:|,\s*[}\]]`)
)

// parseCall reads a call. The arguments are data, and no JavaScript runs.
func parseCall(text string) (mongoCall, error) {
	m := callForm().FindStringSubmatch(text)
	if m == nil {
		return mongoCall{}, errors.New("expected a call such as payments.find({paid: true})")
	}
	var parsed struct{ Args bson.A }
	document := shellToken().ReplaceAllStringFunc(`{"args": [`+m[4]+`]}`, asJSON)
	if err := bson.UnmarshalExtJSON([]byte(document), false, &parsed); err != nil {
		return mongoCall{}, fmt.Errorf("expected a single call with arguments in JSON or Extended JSON: %w", err)
	}
	return mongoCall{collection: cmp.Or(m[1], m[2]), method: m[3], args: parsed.Args}, nil
}

func asJSON(token string) string {
	switch token[0] {
	case '"':
		return token
	case ',':
		return token[1:]
	case '\'':
		return `"` + strings.NewReplacer(`\\`, `\\`, `\'`, `'`, `\"`, `\"`, `"`, `\"`).Replace(token[1:len(token)-1]) + `"`
	}
	return strconv.Quote(strings.TrimSpace(strings.TrimSuffix(token, ":"))) + ":"
}

// arg returns an argument. A missing argument is an empty document.
func (c mongoCall) arg(i int) any {
	if i < len(c.args) {
		return c.args[i]
	}
	return bson.D{}
}

// field returns the value of a document's field, or nil.
func field(document any, name string) any {
	fields, _ := document.(bson.D) // another value has no fields
	for _, f := range fields {
		if f.Key == name {
			return f.Value
		}
	}
	return nil
}

// bsonText returns a value in a form that shows a message's number. JSON would show a double with
// an exponent, and binary data in base64.
func bsonText(value any) string {
	var parts []string
	switch v := value.(type) {
	case bson.D:
		for _, f := range v {
			parts = append(parts, f.Key+": "+bsonText(f.Value))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case bson.A:
		for _, element := range v {
			parts = append(parts, bsonText(element))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case bson.Binary:
		return string(v.Data)
	case bson.DateTime:
		return v.Time().UTC().String()
	}
	return connect.Text(value)
}
