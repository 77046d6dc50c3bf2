package stacks

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	goruntime "runtime"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

// snapshotOf reads stacks such as "lib/pg/conn.py 12; 30", where a number is a line of the user.
func snapshotOf(text string) snapshot {
	note := "mqlab test\n"
	for one := range strings.SplitSeq(text, ";") {
		for word := range strings.FieldsSeq(one) {
			if file, inLibrary := strings.CutPrefix(word, "lib/"); inLibrary {
				note += "1 /site-packages/" + file + "\n"
			} else {
				note += word + " /app.py\n"
			}
		}
		note += "\n"
	}
	_, s := parseNote([]byte(note))
	return s
}

func TestChoice(t *testing.T) {
	for name, c := range map[string]struct{ idle, earlier, now, want string }{
		"own stack":               {now: "lib/pg/a 12 20; lib/pg/a 30", want: "[/app.py:12 /app.py:20]"},
		"without the loop":        {now: "lib/pg/a 12 lib/mq/a 40", want: "[/app.py:12]"},
		"only waiter":             {now: "lib/pg/a; lib/pg/b 12; lib/mq/a 30", want: "[/app.py:12]"},
		"two waiters":             {now: "lib/pg/a; lib/pg/b 12; lib/pg/c 30", want: "[]"},
		"waiter in the same file": {now: "lib/pg/a; lib/pg/a 12; lib/pg/c 30", want: "[/app.py:12]"},
		"poll":                    {idle: "lib/mq/a; lib/mq/b 30", now: "lib/mq/a; lib/mq/b 30", want: "[]"},
		"deferred to the loop":    {earlier: "lib/pg/a 12; lib/mq/a 40", now: "lib/mq/a 40", want: "[]"},
		"single line":             {earlier: "lib/pg/a 12", now: "lib/pg/a 12", want: "[/app.py:12]"},
	} {
		var chooser chooser
		chooser.noteIdle(snapshotOf(c.idle))
		chooser.choose(snapshotOf(c.earlier))
		if got := fmt.Sprint(chooser.choose(snapshotOf(c.now)).frames()); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestNamedCode(t *testing.T) {
	for _, c := range []struct {
		file, code string
		want       bool
	}{
		{"com/shop/Pay.java", "com.shop", true},
		{"com/shopping/Pay.java", "com.shop", false},
		{"/mod/example.com/shop@v1.2.0/pay.go", "example.com/shop", true},
		{"/app/venv/site-packages/shop/pay.py", "./shop/", true},
		{"/app/venv/site-packages/pika/channel.py", "/app", false},
	} {
		if got := (frame{Frame: moment.Frame{File: c.file}}).within(c.code); got != c.want {
			t.Errorf("%s within %s: %t", c.file, c.code, got)
		}
	}
}

func TestOnlyKnownVersionsOfGo(t *testing.T) {
	if !knownGo(goruntime.Version()) || knownGo("go1.19.8") || knownGo("go1.99") || knownGo("devel") {
		t.Errorf("the range is %s to %s; check the runtime's tables before you widen it", oldestGo, newestGo)
	}
}

const dump = `
"main" #1 prio=5 nid=0x10 runnable
	at sun.nio.ch.Net.write(java.base@17/Native Method)
	at org.apache.kafka.Tool.run(Tool.java:5)
	at com.shop.pay.Ledger$Entry.post(Ledger.kt:78)

"listener" #2 [17] prio=5 nid=17 runnable
	at org.springframework.Tx.commit(Tx.java:9)
	at com.shop.Listener$$SpringCGLIB$$0.handle(<generated>)
`

func TestThreadDump(t *testing.T) {
	for _, c := range []struct {
		main   string
		thread int
		want   string
	}{
		{"com.shop.app.Main", 16, "[com/shop/pay/Ledger.kt:78]"},
		{"com.shop.app.Main", 17, "[the framework, around Listener.handle()]"},
		{"org.apache.kafka.Tool", 16, "[]"},
	} {
		s, _ := javaAppOf("java_command: "+c.main+" --flag", nil).threads(dump, c.thread)
		if got := fmt.Sprint(s.own.frames()); got != c.want {
			t.Errorf("thread %d of %s: %s, want %s", c.thread, c.main, got, c.want)
		}
	}
}

func FuzzParsers(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, text := range []string{dump, "mqlab 3 7\n12 /app.py\n\n-1 /a b.py\nNone <string>\n"} {
		for range 100 {
			f.Add(text[:random.IntN(len(text))] + text[random.IntN(len(text)):])
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		valueAt([]byte(text), uint64(len(text)))
		app := &javaApp{prefix: "com.shop."}
		_, note := parseNote([]byte(text))
		threads, carried := app.threads(text, 16)
		for _, s := range []snapshot{note, app.withVirtual(threads, text, carried)} {
			for _, f := range new(chooser).choose(s).frames() {
				if f.Line < 0 || f.Line == 0 && f.Function == "" || f.Line > 0 && f.File == "" {
					t.Errorf("the frame %#v names no place", f)
				}
			}
		}
	})
}

func TestValueTable(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	var table []byte
	var values []int64
	for value := int64(-1); len(values) < 2000; {
		next, length := (value+1+random.Int64N(300))%500, 1+random.IntN(200)
		table, value = binary.AppendUvarint(binary.AppendVarint(table, next-value), uint64(length)), next
		for range length {
			values = append(values, value)
		}
	}
	for i, want := range append(values, -1) {
		if got := valueAt(append(table, 0, 9), uint64(i)); got != want {
			t.Fatalf("instruction %d: %d, want %d", i, got, want)
		}
	}
}

func TestPackageOf(t *testing.T) {
	t.Parallel()
	for library, want := range map[string]string{
		"/go/pkg/mod/github.com/!i!b!m/sarama@v1.45.0": "github.com/ibm/sarama", "github.com/twmb/franz-go@v1.18.0/pkg/kgo": "github.com/twmb/franz-go/pkg/kgo",
		"sidekiq-6.4.1": "sidekiq", "org/springframework/kafka/listener": "org/springframework/kafka/listener",
	} {
		if got := packageOf(library); got != want {
			t.Errorf("%s is called %s, want %s", library, got, want)
		}
	}
}
