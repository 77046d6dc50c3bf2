package moment

import (
	"bytes"
	"cmp"
	"crypto/sha1" //nolint:gosec // Redis names a script by this hash
	"encoding/binary"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// Namer finds the titles of a single process's requests. The zero value is ready to use.
type Namer struct {
	sessions map[string]*session
	scripts  map[string]string // the titles of Redis scripts, by hash
}

// session is what the earlier requests of a connection have shown.
type session struct {
	statements map[string]string // the prepared statements in brief, by name or number
	unnumbered []string          // statements that MySQL has prepared, and whose numbers are unknown
	written    string            // the last write of the open transaction
	request    string            // the latest HTTP request
}

// mostKept bounds the connections of a process, and the statements of a connection.
const mostKept = 10_000

// Title returns a name that points to the code behind a request, or "" if the moment's text does so.
// Title must get all requests in their order.
func (n *Namer) Title(m Moment, data []byte) string {
	if m.Verb != Send || m.Encrypted > 0 {
		return ""
	}
	if n.sessions == nil || len(n.sessions) > mostKept {
		n.sessions, n.scripts = map[string]*session{}, map[string]string{}
	}
	s := n.sessions[m.Target+m.Connection]
	if s == nil || len(s.statements)+len(s.unnumbered) > mostKept {
		s = &session{statements: map[string]string{}}
		n.sessions[m.Target+m.Connection] = s
	}
	switch {
	case m.HTTP():
		s.request = m.Text
		return ""
	case m.Rest && s.request != "":
		return "the body of " + s.request
	}
	if c, found := MongoCommandOf(data); found {
		return printable(s.mongo(c))
	}
	return printable(cmp.Or(postgresSession(data), s.postgres(data), mysqlSession(data), s.mysql(m.Text, data), n.redis(data)))
}

func printable(text string) string {
	const longest = 200
	text = strings.ToValidUTF8(text[:min(len(text), longest)], "")
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r <= ' ' || r == 0x7f }), " ")
}

const tableName = "\\s+([\\w.\"`$]+)"

var (
	sqlComment = lazy(`(?s)/\*.*?\*/|--[^\n]*`)
	sqlChange  = lazy(`(?is)^(?:WITH\b.*?[()]\s*)??` +
		`((?:INSERT|REPLACE|MERGE)(?:\s+IGNORE)?\s+INTO|DELETE\s+FROM|UPDATE)(?:\s+ONLY)?` + tableName +
		`(?:(?:\s+AS)?(?:\s+\w+)??\s+(SET\s+[\w."]+(?-i:\s*=\s*'[a-z_]{1,16}')?))?`)
	sqlSource = lazy(`(?is)^(?:SELECT|WITH)\b.*?\bFROM` + tableName)
	sqlWords  = lazy(`^[A-Za-z_]+(\s+[A-Za-z_][\w.]*){0,2}`)
	isChange  = lazy(`^(INSERT|REPLACE|MERGE|DELETE|UPDATE) `)
	rollsBack = lazy(`(?i)^ROLLBACK$`)
)

// brief returns the verb and the table of a statement. An update also has its first column, and that
// column's value if it looks like a state.
func brief(statement []byte) string {
	text := strings.TrimSpace(sqlComment().ReplaceAllString(string(statement[:min(len(statement), 4<<10)]), " "))
	unquote := strings.NewReplacer(`"`, "", "`", "").Replace
	if m := sqlChange().FindStringSubmatch(text); m != nil {
		return printable(strings.ToUpper(m[1]) + " " + unquote(m[2]) + " " + unquote(m[3]))
	}
	if m := sqlSource().FindStringSubmatch(text); m != nil {
		return "SELECT FROM " + unquote(m[1])
	}
	return sqlWords().FindString(text)
}

// run follows the transaction, and returns the title of a statement in brief.
func (s *session) run(statement string) string {
	switch written := s.written; {
	case isChange().MatchString(statement):
		s.written = statement
	case commits.MatchString(statement) && written != "":
		s.written = ""
		return "COMMIT of " + written
	case begins.MatchString(statement), rollsBack().MatchString(statement):
		s.written = ""
	}
	return statement
}

// postgresSession names the messages that begin and end a session of PostgreSQL.
func postgresSession(data []byte) string {
	const header, version, encryption = 8, "\x00\x03\x00", "\x04\xd2\x16"
	if string(data) == "X\x00\x00\x00\x04" {
		return "the logout from PostgreSQL"
	}
	if len(data) >= header && int(binary.BigEndian.Uint32(data)) == len(data) &&
		slices.Contains([]string{version, encryption}, string(data[4:7])) {
		return "the login to PostgreSQL"
	}
	return ""
}

// postgres names the messages of PostgreSQL's protocol. Of several statements, a commit or else the
// first write gives the name.
func (s *session) postgres(data []byte) (title string) {
	const header = 5
	var ran []string
	simple := true
	for len(data) >= header && data[1] == 0 && strings.IndexByte("PQBDESHC", data[0]) >= 0 {
		end := min(len(data), max(header, 1+int(binary.BigEndian.Uint32(data[1:]))))
		first, rest, _ := bytes.Cut(data[header:end], []byte{0})
		second, _, _ := bytes.Cut(rest, []byte{0})
		switch simple = simple && data[0] == 'Q'; data[0] {
		case 'Q':
			ran = append(ran, s.run(brief(first)))
		case 'P':
			s.statements[string(first)] = brief(second)
			title = "prepare " + brief(second)
		case 'B':
			ran = append(ran, s.run(cmp.Or(s.statements[string(second)], "a prepared statement")))
		case 'C':
			title = cmp.Or(title, "close a statement")
		}
		data = data[end:]
	}
	for _, telling := range []*regexp.Regexp{commits, isChange(), nil} {
		for _, statement := range ran {
			if telling == nil || telling.MatchString(statement) {
				return unlessClear(statement, simple && len(ran) == 1)
			}
		}
	}
	return title
}

// unlessClear drops the title of a statement whose own text is readable, except for a commit.
func unlessClear(title string, readable bool) string {
	if readable && !strings.HasPrefix(title, "COMMIT of ") {
		return ""
	}
	return title
}

// mysqlSession names the packets that begin, check and end a session of MySQL.
func mysqlSession(data []byte) string {
	switch string(data) {
	case "\x01\x00\x00\x00\x01":
		return "the logout from MySQL"
	case "\x01\x00\x00\x00\x0e":
		return "a ping to MySQL"
	case "\x01\x00\x00\x00\x1f":
		return "the reset of a MySQL session"
	}
	// The login is the second packet of its sequence, and has a filler of zeros after its options.
	const header, second, filler, fillerEnd = 4, 1 << 24, 13, 32
	if len(data) >= fillerEnd && int(binary.LittleEndian.Uint32(data)) == second+len(data)-header &&
		slices.Max(data[filler:fillerEnd]) == 0 {
		return "the login to MySQL"
	}
	return ""
}

// mysql names a command of MySQL's protocol. Only the server's answer has the number of a prepared
// statement, so a new number belongs to a statement only if no other statement waits for its number.
func (s *session) mysql(text string, data []byte) (title string) {
	const header, idSize, query, prepare, execute, closes = 4, 4, 0x03, 0x16, 0x17, 0x19
	if len(data) <= header || data[header-1] != 0 || int(binary.LittleEndian.Uint32(data)) < 2 {
		return ""
	}
	body := data[header+1 : min(len(data), header+int(binary.LittleEndian.Uint32(data)))]
	id := string(body[:min(len(body), idSize)])
	switch data[header] {
	case query:
		title = s.run(brief(bytes.TrimPrefix(body, []byte{0, 1}))) // without query attributes
		verb, _, _ := strings.Cut(strings.ToUpper(title), " ")
		return unlessClear(title, strings.HasPrefix(strings.ToUpper(text), verb))
	case prepare:
		s.unnumbered = append(s.unnumbered, brief(body))
		return "prepare " + brief(body)
	case execute:
		return s.run(cmp.Or(s.numbered(id), "a prepared statement"))
	case closes:
		s.numbered(id)
		delete(s.statements, id)
		return "close a statement"
	}
	return ""
}

func (s *session) numbered(id string) string {
	if _, known := s.statements[id]; !known && len(s.unnumbered) > 0 {
		if s.statements[id] = ""; len(s.unnumbered) == 1 {
			s.statements[id] = s.unnumbered[0]
		}
		s.unnumbered = slices.Repeat([]string{""}, len(s.unnumbered)-1) // the taken statement is unknown
	}
	return s.statements[id]
}

func (s *session) mongo(c MongoCommand) string {
	title := c.Name + " " + c.Collection
	switch strings.ToLower(c.Name) {
	case "insert", "update", "delete", "findandmodify":
		s.written = title
	case "committransaction":
		if s.written != "" {
			title, s.written = c.Name+" of "+s.written, ""
		}
	}
	return title
}

// redis names a script by its text if the process has sent the text before the hash, and else by its
// first key. The title thus does not depend on the scripts that the server knows from earlier runs.
func (n *Namer) redis(data []byte) (title string) {
	for i, words := range RedisCommands(data) {
		words = append(words, "", "", "")
		found := ""
		switch command := strings.ToUpper(words[0]); {
		case command == "SCRIPT" && strings.EqualFold(words[1], "LOAD"):
			n.learn(words[2])
		case command == "EVAL", command == "EVAL_RO":
			found = cmp.Or(n.learn(words[1]), scriptOn(words))
		case command == "EVALSHA", command == "EVALSHA_RO":
			hash := strings.ToLower(words[1])
			if found = n.scripts[hash]; found == "" {
				found, n.scripts[hash] = scriptOn(words), "" // a later text does not change the title
			}
		}
		if i == 0 {
			title = found
		}
	}
	return title
}

func scriptOn(words []string) string {
	if words[2] == "0" || words[3] == "" {
		return "script"
	}
	return "script on " + words[3]
}

var (
	luaComment = lazy(`^\s*--(?:\[\[)?\s*([A-Za-z][^\n\]]*)`)
	luaCall    = lazy(`(?i)call\(\s*["'](\w+)["']`)
)

// learn returns the title of a script: its first comment, or else its commands.
func (n *Namer) learn(script string) string {
	sum := sha1.Sum([]byte(script)) //nolint:gosec // see the import
	hash := hex.EncodeToString(sum[:])
	if title, known := n.scripts[hash]; known {
		return title
	}
	var calls []string
	for _, m := range luaCall().FindAllStringSubmatch(script, -1) {
		if call := strings.ToUpper(m[1]); !slices.Contains(calls, call) {
			calls = append(calls, call)
		}
	}
	if m := luaComment().FindStringSubmatch(script); m != nil {
		n.scripts[hash] = `script "` + strings.TrimRight(m[1], ". \r") + `"`
	} else if calls != nil {
		n.scripts[hash] = "script with " + strings.Join(calls, ", ")
	}
	return n.scripts[hash]
}
