package sourcelines

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/history"
)

// commits returns a commit for each line. The line 0 is unknown.
func commits(lines ...int) (l moment.Line) {
	for _, line := range lines {
		m := moment.Moment{Verb: "write", Target: "shop.db", Text: "COMMIT"}
		if line > 0 {
			m.Stack = stack{{File: "a.py", Line: line}}
		}
		l = append(l, m)
	}
	return l
}

func TestTwoMessagesMustAgree(t *testing.T) {
	for want, samples := range map[string][]moment.Line{
		"[] false":                              {commits(9, 12)},
		"[{[0] [a.py:9]} {[1] [a.py:12]}] true": {commits(5, 0), commits(9, 12), commits(9, 12)},
		"[{[0] [a.py:9]}] false":                {commits(9, 12), commits(9, 13)},
		"[{[0 1] [a.py:9]}] true":               {commits(9, 9), commits(9, 9)},
		"[] true":                               {commits(5, 9, 12), commits(5, 9, 12)},
	} {
		if got := fmt.Sprint(Match(commits(0, 0), samples)); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestATransactionThatTakesAnotherBranch(t *testing.T) {
	transaction := func(change string) (l moment.Line) {
		for i, name := range []string{"SELECT FROM stock", change, "COMMIT"} {
			l = append(l, moment.Moment{
				Verb: moment.Send, SQL: true, Unit: 1, Operation: name, InTransaction: name == change, Stack: stack{{File: "a.go", Line: i + 1}},
			})
		}
		return l
	}
	other := transaction("INSERT INTO refusals")
	if got, _ := Match(transaction("UPDATE stock SET available"), []moment.Line{other, other}); fmt.Sprint(got) != "[{[0] [a.go:1]}]" {
		t.Errorf("only the query must have its line: %v", got)
	}
}

func TestFilesAreFoundByTheirEnds(t *testing.T) {
	tree := Tree{Dir: t.TempDir(), Foreign: true, Hide: strings.Clone}
	for _, name := range []string{"src/com/shop/Pay.java", "a/main.py", "b/main.py", "node_modules/x/pay.js", "pay.js"} {
		file := filepath.Join(tree.Dir, name)
		if os.MkdirAll(filepath.Dir(file), 0o777) != nil || os.WriteFile(file, []byte("first\r\npay()\r\n"), 0o666) != nil {
			t.Fatal("cannot write", file)
		}
	}
	for want, f := range map[string]moment.Frame{
		"src/com/shop/Pay.java:2 pay()": {File: "com/shop/Pay.java", Line: 2},
		"org/other/Pay.java:2 ":         {File: "org/other/Pay.java", Line: 2},
		"b/main.py:2 pay()":             {File: "/app/b/main.py", Line: 2},
		"/app/main.py:2 ":               {File: "/app/main.py", Line: 2},
		"pay.js:2 pay()":                {File: "/app/pay.js", Line: 2},
		"/app/pay.js:3 ":                {File: "/app/pay.js", Line: 3},
		"/app/pay.js:2 older()":         {File: "/app/pay.js", Line: 2, First: 2, Code: []string{"older()"}},
	} {
		frames := stack{f}
		tree.Quote(t.Context(), []history.Site{{Frames: frames}})
		if got := frames[0].String() + " " + frames[0].Text(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestSecretsInCode(t *testing.T) {
	tree := Tree{Hide: strings.NewReplacer("hunter-known", "REDACTED").Replace}
	clean := func(code string) string { return tree.excerpt(strings.Split(code, "\n"), strings.Count(code, "\n"))[0] }
	for _, line := range []string{
		`pika.PlainCredentials("shop", "hunter")`, `s.login(user(), "hunter")`, `post(url, auth=("shop", "hunter"))`,
		`DriverManager.getConnection(url, "shop", "hunter")`, `smtp.PlainAuth("", "shop", "a\"hunter", host)`,
		`{"Authorization": "Bearer hunter"}`, `{user: 'shop', pass: 'hunter'}`, `os.getenv("TOKEN") or "hunter"`,
		"Credentials(\n'shop',\n'hunter',", "String password =\n\"hunter\";",
		`key, auth = "a", ("shop", "hunter")`, `password = decode("hunter")`,
		`apiKey := "hunter"`, `PASSWORD: str = 'hunter'`, `{"client_secret": "hunter"}`, `db.setPassword("hunter")`,
		`os.getenv("API_TOKEN", "hunter")`, `env.TOKEN || 'hunter'`, strings.Repeat("hunter/9", 8),
		strings.Repeat(" ", longestLine-len("hunter")) + "hunter-known",
	} {
		if got := clean(line); strings.Contains(got, "hunter") {
			t.Errorf("the secret stays: %s", got)
		}
	}
	if plain := `login(a); connect("a.db", n).execute("INSERT INTO tokens VALUES (?)", [token])`; clean(plain) != plain {
		t.Errorf("plain code has become %s", clean(plain))
	}
}
