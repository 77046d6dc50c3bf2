package harm

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/store"
)

// edit is an operation that may change data, or make another service act.
type edit struct {
	name     string   // for the user
	table    string   // see tableOf
	objects  []string // includes all affected tables, collections or keys; nil if they are unknown
	shape    string   // the operation without its values; empty if the operation cannot be read
	selector string   // the part that chooses the data, with its values; for an addition, that data

	adds         bool // it is a call, or it stores something new
	overwrites   bool // although it adds, it may replace a row with the same key
	conditional  bool // it adds a row only if that is missing
	cutOff       bool // the selector has a bound, which may come from a clock
	byServer     bool // that clock is the server's
	several      bool // the selector may list several rows
	alternatives bool // one of its conditions is enough
}

func isCall(op operation.Operation) bool {
	return slices.Contains([]operation.Protocol{operation.HTTP, operation.HTTP2, operation.SMTP}, op.Protocol)
}

// acts reports whether an operation does more than read.
func acts(op operation.Operation) bool {
	method, _, _ := strings.Cut(op.Text, " ")
	if isCall(op) && slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, method) {
		return false
	}
	return store.ChangesData(op) || op.Protocol == operation.Redis && strings.HasSuffix(op.Text, "PUBLISH")
}

// namesIn returns words among which are all tables, collections or keys of an operation, or nil if it may use any.
func namesIn(op operation.Operation) []string {
	names := []string{}
	switch {
	case op.Opaque():
		return nil
	case op.Protocol == operation.Redis, op.Protocol == operation.MongoDB:
		return append(names, op.Args...)
	}
	for _, name := range identifier().FindAllString(op.Code(), -1) {
		names = append(names, strings.Trim(name, "\"`"))
	}
	return names
}

// tableOf returns the main table, collection or key of an operation, or "". Under TLS, all requests have the same.
func tableOf(op operation.Operation) string {
	switch op.Protocol {
	case operation.TLS:
		return "its database"
	case operation.Redis, operation.MongoDB:
		return cmp.Or(op.Args...)
	}
	_, table := units.Table(moment.Moment{Operation: op.Name})
	return table
}

// editOf describes an operation that acts.
func editOf(op operation.Operation) (e edit) {
	switch all := strings.Join(op.Args, " "); op.Protocol {
	case operation.PostgreSQL, operation.MySQL:
		e = sqlEdit(op)
	case operation.Redis:
		e = redisEdit(op)
	case operation.MongoDB:
		e = mongoEdit(op)
	case operation.HTTP, operation.HTTP2:
		e = edit{name: op.Text, shape: moment.General(op.Text), selector: op.Text + " " + all, adds: true, several: strings.Contains(all, "[")}
		e.cutOff = strings.HasPrefix(op.Text, "DELETE") && timeValue().MatchString(e.selector)
	case operation.SMTP:
		recipients := strings.Join(recipient().FindAllString(all, -1), " ")
		e = edit{name: operation.Mail, shape: operation.Mail + moment.General(recipients), selector: all, adds: true}
	case operation.TLS:
		e = edit{name: "an encrypted request"}
	default:
		e = edit{name: "a request that mqlab cannot read", shape: "? " + moment.Shape([]byte(all)), selector: all, adds: true}
	}
	e.table = tableOf(op)
	return e
}

var (
	// timeValue matches a date, and a number that is large enough to be a timestamp.
	timeValue = lazy.Regexp(`\d{4}-\d\d-\d\d|\d{10}`)
	// identifier also finds a name between quotes.
	identifier = lazy.Regexp("\"[^\"]+\"|`[^`]+`|" + `[\pL_][\pL\d_$]*`)

	recipient = lazy.Regexp(`(?im)^RCPT TO:.*`)

	sqlLock      = lazy.Regexp(`(?i)\b(FOR|ON)\s+(NO\s+KEY\s+)?(UPDATE|DELETE)\b`)
	sqlEdits     = lazy.Regexp(`(?i)\b(DELETE|UPDATE)\b|^\s*(TRUNCATE|DROP|ALTER|REPLACE)\b`)
	sqlUpsert    = lazy.Regexp(`(?i)^\s*(INSERT|REPLACE|MERGE)\b`)
	sqlIfMissing = lazy.Regexp(`(?i)\b(DO\s+NOTHING|IGNORE|NOT\s+EXISTS)\b`)
	sqlWhere     = lazy.Regexp(`(?i)\b(WHERE|USING|JOIN)\b`)
	sqlBound     = lazy.Regexp(`(?i)(^|[^-=<>@#])>|<($|[^>@])|\bBETWEEN\b`)
	sqlList      = lazy.Regexp(`(?i)\b(IN|ANY|unnest)\s*\(|\b(OR|SELECT)\b|\)\s*,\s*\(`)
	sqlOr        = lazy.Regexp(`(?i)\bOR\b`)
	sqlGroup     = lazy.Regexp(`\(([^()]|\([^()]*\))*\)`)
	sqlParameter = lazy.Regexp(`\$\d+`)
	sqlCascade   = lazy.Regexp(`(?i)\bCASCADE\b|^\s*DROP\s+(DATABASE|SCHEMA)\b`)
)

func sqlEdit(op operation.Operation) (e edit) {
	if op.Text == "" {
		return edit{name: "a prepared statement", selector: strings.Join(op.Args, " ")}
	}
	code := sqlLock().ReplaceAllStringFunc(op.Code(), func(s string) string { return strings.Repeat(" ", len(s)) })
	calls, words := op.Calls(), strings.Fields(code)
	edits, upserts := calls || sqlEdits().MatchString(code), sqlUpsert().MatchString(code)
	e.adds, e.overwrites = !edits || upserts, edits && upserts
	e.name, e.shape = cmp.Or(op.Name, strings.Join(words[:min(len(words), 3)], " ")), moment.General(strings.Join(words, " "))
	if !calls && !sqlCascade().MatchString(code) {
		e.objects = namesIn(op)
	}
	from := 0
	if where := sqlWhere().FindStringIndex(code); where != nil && !calls && !e.adds {
		from = where[0]
	}
	var dated bool
	e.selector, dated = withValues(op, from)
	e.cutOff = sqlBound().MatchString(code[from:]) || calls && dated
	e.byServer = !dated && moment.Expires([]byte(op.Text))
	e.conditional = sqlIfMissing().MatchString(code)
	e.several = sqlList().MatchString(code[from:])
	e.alternatives = sqlOr().MatchString(sqlGroup().ReplaceAllString(code[from:], ""))
	return e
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
	redisRemoves    = lazy.Regexp(`DEL|UNLINK|REM|TRIM|POP|MOVE|RENAME|EXPIRE|CLEAR|FORGET|XACK`)
	redisOverwrites = lazy.Regexp(`^(JSON\.|GET|HM?|[LMP])?SET(EX|RANGE|BIT)?$|STORE$`)
	redisAnything   = lazy.Regexp(`^(EVAL|EVALSHA|FCALL|FLUSH\w+|SWAPDB)$`)
)

func redisEdit(op operation.Operation) (e edit) {
	key := strings.Join(op.Args[:min(len(op.Args), 1)], "")
	e = edit{name: op.Text + " " + key, objects: op.Args, shape: op.Text + " " + moment.General(key), selector: strings.Join(op.Args, " ")}
	options := strings.Join(op.Args[:min(len(op.Args), 4)], " ")
	switch dated := timeValue().MatchString(strings.TrimPrefix(e.selector, key)); {
	case redisAnything().MatchString(op.Text):
		e.name, e.objects, e.shape, e.cutOff = op.Text, nil, op.Text+" "+key, dated
	case strings.HasPrefix(op.Text, "ZREMRANGE"), op.Text == "XTRIM":
		e.cutOff = true
	case op.Text == "XADD" && strings.Contains(strings.ToUpper(options), " MINID "): // trims the stream by time
		e.selector, e.cutOff = options, true
	case redisRemoves().MatchString(op.Text):
		e.several = len(op.Args) > 1
	default:
		e.adds, e.overwrites = true, redisOverwrites().MatchString(op.Text)
	}
	return e
}

var (
	mongoEdits = lazy.Regexp(`(?i)^(delete|update|findAndModify|bulkWrite|drop|dropDatabase)$`)
	mongoBound = lazy.Regexp(`"\$[lg]te?"`)
	mongoList  = lazy.Regexp(`"\$(in|or)"`)
	mongoField = lazy.Regexp(`"[^"]+":`)
)

func mongoEdit(op operation.Operation) (e edit) {
	e = edit{name: strings.TrimSpace(op.Text + " " + op.Args[0]), selector: strings.Join(op.Args[1:], " ")}
	if op.Args[0] != "" {
		e.objects = op.Args[:1]
	}
	fields := slices.Compact(slices.Sorted(slices.Values(mongoField().FindAllString(e.selector, -1))))
	e.shape, e.cutOff = e.name+strings.Join(fields, ""), mongoBound().MatchString(e.selector)
	e.byServer = strings.Contains(e.selector, "$$NOW") && !timeValue().MatchString(e.selector)
	e.adds = !mongoEdits().MatchString(op.Text)
	e.several = len(op.Args) > 2 || mongoList().MatchString(e.selector)
	e.alternatives = strings.HasPrefix(e.selector, `{"$or"`)
	return e
}
