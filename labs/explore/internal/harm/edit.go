package harm

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/operation"
)

// edit is an operation that may delete or overwrite data.
type edit struct {
	name     string   // for the user
	objects  []string // includes all affected tables, collections or keys; nil if they are unknown
	shape    string   // the operation without its values; empty if the operation cannot be read
	selector string   // the part that chooses the data, with its values
	cutOff   bool     // the selector has a bound, which may come from a clock
	byServer bool     // that clock is the server's
}

// editOf returns false for an operation that only reads or adds data.
func editOf(op operation.Operation) (e edit, edits bool) {
	if op.Effect != operation.Change || op.Protocol == operation.SMTP {
		return e, false
	}
	switch all := strings.Join(op.Args, " "); op.Protocol {
	case operation.PostgreSQL, operation.MySQL:
		return sqlEdit(op)
	case operation.Redis:
		return redisEdit(op)
	case operation.MongoDB:
		return mongoEdit(op)
	case operation.HTTP, operation.HTTP2:
		method, _, _ := strings.Cut(op.Text, " ")
		e = edit{name: op.Text, shape: moment.General(op.Text), selector: op.Text + " " + all}
		e.cutOff = method == "DELETE" && timeValue().MatchString(e.selector)
		return e, !slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, method)
	case operation.TLS:
		return edit{name: "an encrypted request"}, true
	default:
		return edit{name: "a request that mqlab cannot read", shape: "? " + moment.Shape([]byte(all)), selector: all}, true
	}
}

var (
	// timeValue matches a date, and a number that is large enough to be a timestamp.
	timeValue = lazy.Regexp(`\d{4}-\d\d-\d\d|\d{10}`)
	// identifier also finds a name between quotes.
	identifier = lazy.Regexp("\"[^\"]+\"|`[^`]+`|" + `[\pL_][\pL\d_$]*`)

	sqlLock      = lazy.Regexp(`(?i)\b(FOR|ON)\s+(NO\s+KEY\s+)?(UPDATE|DELETE)\b`)
	sqlEdits     = lazy.Regexp(`(?i)\b(DELETE|UPDATE)\b|^\s*(TRUNCATE|DROP|ALTER|REPLACE)\b`)
	sqlUpsert    = lazy.Regexp(`(?i)^\s*(INSERT|REPLACE|MERGE)\b`)
	sqlWhere     = lazy.Regexp(`(?i)\b(WHERE|USING|JOIN)\b`)
	sqlBound     = lazy.Regexp(`(?i)(^|[^-=<>@#])>|<($|[^>@])|\bBETWEEN\b`)
	sqlParameter = lazy.Regexp(`\$\d+`)
	sqlCascade   = lazy.Regexp(`(?i)\bCASCADE\b|^\s*DROP\s+(DATABASE|SCHEMA)\b`)
)

func sqlEdit(op operation.Operation) (e edit, edits bool) {
	if op.Text == "" {
		return edit{name: "a prepared statement", selector: strings.Join(op.Args, " ")}, true
	}
	code := sqlLock().ReplaceAllStringFunc(op.Code(), func(s string) string { return strings.Repeat(" ", len(s)) })
	calls, words := op.Calls(), strings.Fields(code)
	if !calls && !sqlEdits().MatchString(code) {
		return e, false
	}
	e.name, e.shape = strings.Join(words[:min(len(words), 3)], " "), moment.General(strings.Join(words, " "))
	if !calls && !sqlCascade().MatchString(code) {
		for _, name := range identifier().FindAllString(code, -1) {
			e.objects = append(e.objects, strings.Trim(name, "\"`"))
		}
	}
	from := 0
	if where := sqlWhere().FindStringIndex(code); where != nil && !calls && !sqlUpsert().MatchString(code) {
		from = where[0]
	}
	var dated bool
	e.selector, dated = withValues(op, from)
	e.cutOff = sqlBound().MatchString(code[from:]) || calls && dated
	e.byServer = !dated && moment.Expires([]byte(op.Text))
	return e, true
}

// withValues returns the end of a statement with its parameters, and whether a value may be a time.
func withValues(op operation.Operation, from int) (text string, dated bool) {
	if text = op.Text[from:]; op.Protocol == operation.MySQL && op.Args != nil && strings.Contains(text, "?") {
		return text + " " + op.Args[0], true
	}
	text = sqlParameter().ReplaceAllStringFunc(text, func(name string) string {
		if n, _ := strconv.Atoi(name[1:]); n >= 1 && n <= len(op.Args) {
			return op.Args[n-1]
		}
		return name
	})
	return text, timeValue().MatchString(text)
}

var (
	redisRemoves    = lazy.Regexp(`DEL|UNLINK|REM|TRIM|POP|MOVE|RENAME|EXPIRE|CLEAR|FORGET`)
	redisOverwrites = lazy.Regexp(`^(JSON\.|GET|HM?|[LMP])?SET(EX|RANGE|BIT)?$|STORE$`)
	redisAnything   = lazy.Regexp(`^(EVAL|EVALSHA|FCALL|FLUSH\w+|SWAPDB)$`)
)

func redisEdit(op operation.Operation) (e edit, edits bool) {
	key := strings.Join(op.Args[:min(len(op.Args), 1)], "")
	e = edit{name: op.Text + " " + key, objects: op.Args, shape: op.Text + " " + moment.General(key), selector: strings.Join(op.Args, " ")}
	switch dated := timeValue().MatchString(strings.TrimPrefix(e.selector, key)); {
	case redisAnything().MatchString(op.Text):
		e.name, e.objects, e.shape, e.cutOff = op.Text, nil, op.Text+" "+key, dated
	case strings.HasPrefix(op.Text, "ZREMRANGE"), op.Text == "XTRIM":
		e.cutOff = true
	case op.Text == "XADD": // may trim the stream by time
		options := strings.Join(op.Args[:min(len(op.Args), 4)], " ")
		e.selector, e.cutOff = options, true
		return e, strings.Contains(strings.ToUpper(options), " MINID ")
	case redisOverwrites().MatchString(op.Text):
	case !redisRemoves().MatchString(op.Text):
		return e, false
	}
	return e, true
}

var (
	mongoEdits = lazy.Regexp(`(?i)^(delete|update|findAndModify|bulkWrite|drop|dropDatabase)$`)
	mongoBound = lazy.Regexp(`"\$[lg]te?"`)
	mongoField = lazy.Regexp(`"[^"]+":`)
)

func mongoEdit(op operation.Operation) (e edit, edits bool) {
	e = edit{name: strings.TrimSpace(op.Text + " " + op.Args[0]), selector: strings.Join(op.Args[1:], " ")}
	if op.Args[0] != "" {
		e.objects = op.Args[:1]
	}
	fields := slices.Compact(slices.Sorted(slices.Values(mongoField().FindAllString(e.selector, -1))))
	e.shape, e.cutOff = e.name+strings.Join(fields, ""), mongoBound().MatchString(e.selector)
	e.byServer = strings.Contains(e.selector, "$$NOW") && !timeValue().MatchString(e.selector)
	return e, mongoEdits().MatchString(op.Text)
}
