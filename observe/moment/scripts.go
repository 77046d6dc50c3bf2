package moment

import (
	"cmp"
	"crypto/sha1" //nolint:gosec // Redis names a script by this hash
	"encoding/hex"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
)

func printable(text string) string {
	const longest = 200
	text = strings.ToValidUTF8(text[:min(len(text), longest)], "")
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r <= ' ' || r == 0x7f }), " ")
}

// redis names a script by its text if the process has sent the text before the hash, and else by its
// first key. The title thus does not depend on the scripts that the server knows from earlier runs.
func (n *Namer) redis(data []byte) (title string) {
	for i, words := range operation.RedisCommands(data) {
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
	luaComment = lazy.Regexp(`^\s*--(?:\[\[)?\s*([A-Za-z][^\n\]]*)`)
	luaCall    = lazy.Regexp(`(?i)call\(\s*["'](\w+)["']`)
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
