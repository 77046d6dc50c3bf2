package store

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// mostValues bounds the values that are remembered from the latest requests.
const mostValues = 1000

// changes is what the program's requests show of its changes to a database.
type changes struct {
	kind      scenario.ProbeKind
	names     map[string]bool // the keys of Redis; elsewhere the words that may name a table, in lower case
	qualified map[string]bool // the names such as billing.paid in the statements of MySQL, in lower case
	began     time.Time
	values    []string // of the latest requests; some may be the keys of changed rows
	opaque    bool     // a request may have changed something that it does not name
}

func newChanges() *changes {
	return &changes{names: map[string]bool{}, qualified: map[string]bool{}, began: time.Now()}
}

func changesData(o operation.Operation) bool {
	switch {
	case o.Effect != operation.Change:
		return false
	case o.Protocol == operation.Redis:
		return !redisLeavesKeys().MatchString(o.Text)
	case o.Protocol == operation.MongoDB:
		return o.Database != "admin" || o.Text == "bulkWrite"
	}
	return true
}

func (c *changes) note(o operation.Operation) {
	c.kind = cmp.Or(c.kind, connect.KindOf(o.Protocol))
	c.opaque = c.opaque || o.Text == "" || o.Opaque()
	var names []string
	switch o.Protocol {
	case operation.Redis:
		names, c.opaque = redisKeys(o.Text, o.Args), c.opaque || redisScript().MatchString(o.Text)
	case operation.MongoDB:
		names = words(strings.ToLower(cmp.Or(o.Args...)), "")
	case operation.PostgreSQL, operation.MySQL:
		names = words(strings.ToLower(o.Code()), "")
	default:
		return
	}
	for _, name := range names {
		c.names[name] = true
	}
	if o.Protocol == operation.MySQL {
		c.noteQualified(o.Code())
	}
	if o.Protocol == operation.Redis {
		c.remember(o.Args)
	} else {
		c.remember(words(o.Text+" "+strings.Join(o.Args, " "), "-.:@/"))
	}
}

func (c *changes) remember(values []string) {
	c.values = append(c.values, values...)
	c.values = c.values[max(0, len(c.values)-mostValues):]
}

func (c *changes) add(later *changes) {
	maps.Copy(c.names, later.names)
	maps.Copy(c.qualified, later.qualified)
	c.remember(later.values)
	c.opaque = c.opaque || later.opaque
}

// addTables treats some tables as if a request had named them.
func (c *changes) addTables(tables []string) {
	if c.kind == scenario.ProbeRedis { // it has no tables, and its reader finds new keys by itself
		return
	}
	for _, word := range words(strings.ToLower(strings.Join(tables, " ")), "") {
		c.names[word] = true
	}
}

// touch reports whether a request may have changed a table.
func (c *changes) touch(table string) bool { return c.opaque || c.name(table) }

// name reports whether a request has a word that may stand for a table.
func (c *changes) name(table string) bool {
	parts := words(strings.ToLower(table), "")
	return len(parts) == 0 || c.names[parts[len(parts)-1]]
}

// words returns the runs of letters, digits, underscores and some other characters.
func words(text, others string) []string {
	return strings.FieldsFunc(text, func(r rune) bool {
		return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(others, r)
	})
}

var (
	redisScript = lazy.Regexp(`^(EVAL|EVALSHA|FCALL)$`)
	// redisLeavesKeys matches the commands that change no key, but that the decoder takes for changes.
	redisLeavesKeys = lazy.Regexp(`^(S?PUBLISH|\w*SUBSCRIBE|INFO|CONFIG|COMMAND|CLUSTER|SCRIPT|FUNCTION|TIME|ECHO|WAIT|MULTI|EXEC|DISCARD|` +
		`UNWATCH|DBSIZE|H?KEYS|HVALS|TYPE|.?SCAN|\w*LEN|\w*CARD|\w*COUNT|\w*RANK|[XZ](REV)?RANGE(BY\w+)?|LINDEX|LPOS|` +
		`XREAD|XINFO|XPENDING|JSON\.M?GET|\w+_RO)$`)
)

// redisKeys returns the keys that a command changes.
func redisKeys(command string, args []string) (keys []string) {
	if len(args) < 2 {
		return args
	}
	switch command {
	case "DEL", "UNLINK":
		return args
	case "MSET", "MSETNX":
		for pair := range slices.Chunk(args, 2) {
			keys = append(keys, pair[0])
		}
		return keys
	case "BLPOP", "BRPOP", "BZPOPMIN", "BZPOPMAX":
		return args[:len(args)-1]
	case "RENAME", "RENAMENX", "COPY", "SMOVE", "LMOVE", "BLMOVE", "RPOPLPUSH", "BRPOPLPUSH":
		return args[:2]
	case "XGROUP", "BITOP":
		return args[1:2]
	case "XREADGROUP":
		args = args[1+slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "STREAMS") }):]
		return args[:len(args)/2]
	case "EVAL", "EVALSHA", "FCALL", "BLMPOP", "BZMPOP":
		args = args[1:]
		fallthrough
	case "LMPOP", "ZMPOP":
		count, _ := strconv.Atoi(args[0]) // the server refuses another word
		return args[1:][:min(max(count, 0), len(args)-1)]
	}
	return args[:1]
}
