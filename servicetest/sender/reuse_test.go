//go:build linux

package sender

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
)

// client begins each command. The command's output shows that it has run.
const client = `import datetime, hashlib, os, socket, struct, time, uuid
print("ran")
connection = socket.create_connection(("127.0.0.1", 6379)).makefile("rwb")
def redis(*words):
    words = [w if isinstance(w, bytes) else str(w).encode() for w in words]
    connection.write(b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words))
    connection.flush()
    line = connection.readline().strip().decode()
    return connection.read(int(line[1:]) + 2)[:-2].decode() if line[0] == "$" and line != "$-1" else line
`

const mockedHost = "pay.invalid:80"

// world is a sandbox with a Redis, and a command that sends to it.
type world struct {
	*sandbox.Sandbox
	t       *testing.T
	command *Command
	memory  Replays
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openWorld(t *testing.T) *world {
	t.Helper()
	short.Skip(t)
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("client.py", []byte(client), 0o600))
	box, err := sandbox.Open(t.Context(), sandbox.Config{Test: &scenario.Test{Servers: []string{"redis"}, Mocks: []string{mockedHost}}, Patience: time.Minute})
	must(t, err)
	t.Cleanup(func() { must(t, box.Close()) })
	command, err := Open(t.Context(), wire.NoProtocol(), &url.URL{}, nil)
	must(t, err)
	t.Cleanup(command.Close)
	command.Confine(box.Clock(), box.Fence)
	w := &world{Sandbox: box, t: t, command: command}
	w.Clock().Skip(time.Hour - time.Duration(time.Now().UnixNano())%time.Hour + time.Minute) // so that no hour ends during the test
	return w
}

// shell returns the words that a command prints.
func (w *world) shell(line string) []string {
	w.t.Helper()
	ctx, leave := w.Context(w.t.Context())
	defer leave()
	rows, err := probe.Read(ctx, scenario.Probe{Kind: scenario.ProbeCommand, Target: line})
	must(w.t, err)
	return strings.Fields(strings.Join(rows, " "))
}

// try sends a message a minute and a second after the previous one, and reports whether the command has run.
func (w *world) try(code string) (ran bool, _ error) {
	w.Clock().Skip(time.Minute + time.Second)
	var output bytes.Buffer
	line := "/usr/bin/python3 -BSc 'from client import *\n" + code + "'"
	err := w.command.SendReusing(w.t.Context(), scenario.Fixture{Body: []byte(line)}, &output, &w.memory)
	if err != nil {
		err = fmt.Errorf("%w: %s", err, &output)
	}
	return output.Len() > 0, err
}

func (w *world) send(code string) (ran bool) {
	w.t.Helper()
	ran, err := w.try(code)
	must(w.t, err)
	return ran
}

// untilReplayed sends a message to an empty Redis until the command does not run. Redis then has that last message.
func (w *world) untilReplayed(code string) {
	w.t.Helper()
	for range 4 { // two takes may fall into the same second of their minutes
		if w.shell("redis-cli FLUSHALL"); !w.send(code) {
			return
		}
	}
	w.t.Fatal("the command has run each time")
}

func TestAReplayHasThePresentTimeAndNewUUIDs(t *testing.T) {
	const (
		tenant = "9b2f1c1e-5d7a-4c1b-8e0f-3a6d2c4b7e91"
		code   = `redis("INFO"); job, now = uuid.uuid4(), time.time()
redis("RPUSH", "jobs", job, "` + tenant + `", "%.6f" % now, datetime.datetime.utcfromtimestamp(now).strftime("%FT%T.%f"))
redis("SET", job, struct.pack(">d", int(now * 1000)))`
	)
	w := openWorld(t)
	w.untilReplayed(code)
	earlier := w.shell("redis-cli LINDEX jobs 0")[0]
	w.shell("redis-cli FLUSHALL")
	before := w.command.now().Add(time.Minute)
	if w.send(code) {
		t.Fatal("the command has run again")
	}
	if w.memory.Spared() == 0 {
		t.Error("the next message would get no time for the command")
	}
	job := w.shell("redis-cli LRANGE jobs 0 -1 | tr '\\n' ' '")
	if job[0] == earlier || job[1] != tenant {
		t.Errorf("got the job %q after %s", job, earlier)
	}
	seconds, err := strconv.ParseFloat(job[2], 64)
	must(t, err)
	date, err := time.Parse("2006-01-02T15:04:05", job[3])
	must(t, err)
	packed, err := hex.DecodeString(w.shell("redis-cli GET " + job[0] + " | od -An -N8 -tx1 | tr -d ' '")[0])
	must(t, err)
	milliseconds := math.Float64frombits(binary.BigEndian.Uint64(packed))
	for _, at := range []time.Time{time.UnixMicro(int64(seconds * 1e6)), date, time.UnixMilli(int64(milliseconds))} {
		if at.Before(before) || at.After(w.command.now()) {
			t.Errorf("the job has the time %v, and was sent after %v", at, before)
		}
	}
}

func TestAReplayRenewsWhatTheKernelHasGivenToTheCommand(t *testing.T) {
	const code = `pid, name = os.getpid(), lambda text: uuid.uuid3(uuid.NAMESPACE_OID, text)
redis("RPUSH", "jobs", os.urandom(12).hex(), "gen%d@host" % pid, "\"reply_to\":\"%s\"" % name(str(pid)), name("order-1"))
other = socket.create_connection(("127.0.0.1", 6379)); other.send(b"*2\r\n$9\r\nSUBSCRIBE\r\n$6\r\nresult\r\n")`
	w := openWorld(t)
	w.send(code)
	sent := w.shell("redis-cli LRANGE jobs 0 -1 | tr '\\n' ' '")
	w.untilReplayed(code)
	replayed := w.shell("redis-cli LRANGE jobs 0 -1 | tr '\\n' ' '")
	for i, text := range sent {
		if isOfMessage := i == 3; len(replayed[i]) != len(text) || (replayed[i] == text) != isOfMessage {
			t.Errorf("the command has sent %s, and the replay %s", text, replayed[i])
		}
	}
	if !w.send(code) || len(w.shell("redis-cli LRANGE jobs 0 -1 | tr '\\n' ' '")) != 2*len(sent) {
		t.Error("the command has not finished a replay after a new answer")
	}
}

func TestACommandThatDoesMoreAlwaysRuns(t *testing.T) {
	w := openWorld(t)
	for name, code := range map[string]string{
		"an expiry":           `redis("SET", "job", time.time() + 3600)`,
		"a signature":         `now = str(time.time()); redis("SET", now, hashlib.md5(now.encode()).hexdigest())`,
		"a digest of an ID":   `job = os.urandom(12); redis("SET", job.hex(), hashlib.md5(job).hexdigest())`,
		"a UUID of the job":   `job = uuid.uuid4(); redis("RPUSH", "jobs", os.getpid(), job, uuid.uuid3(job, "check")); redis("DEL", "jobs")`,
		"connections at once": `s = socket.create_connection(("127.0.0.1", 6379)); s.send(b"*1\r\n$4\r\nPING\r\n"); s.recv(9); redis("SET", "job", 1)`,
		"a UUID that repeats": `redis("SET", "job", uuid.UUID(int=7, version=4))`,
		"a UUID from a list":  `redis("SET", "job", open("customers").read().split()[int(time.time()) // 61 % 50])`,
		"a file":              `redis("SET", "job", 1); open("sent", "a").write("job")`,
		"a call to a mock":    `redis("SET", "job", 1); s = socket.create_connection(("pay.invalid", 80)); s.send(b"GET / HTTP/1.0\r\n\r\n"); s.recv(9)`,
		"a second connection": `redis("SET", "job", 1); s = socket.create_connection(("127.0.0.1", 6379)); s.send(b"*2\r\n$3\r\nDEL\r\n$1\r\nx\r\n"); s.recv(9)`,
		"a subscription":      `redis("SET", "job", 1); s = socket.create_connection(("127.0.0.1", 6379)); s.send(b"*2\r\n$9\r\nSUBSCRIBE\r\n$1\r\nx\r\n"); s.recv(99)`,
		"ever new answers":    `redis("XADD", "jobs", "*", "job", 1)`,
	} {
		w.memory = Replays{}
		w.shell("for i in $(seq 50); do printf '%08d-0000-4000-8000-000000000000\\n' $i; done >customers")
		for i := range 4 {
			if !w.send(code) {
				t.Errorf("%s: message %d was replayed", name, i+1)
			}
		}
	}
}

func TestTheCommandRunsOnAnotherDay(t *testing.T) {
	const code = `redis("SET", "day", datetime.date.today())`
	w := openWorld(t)
	w.untilReplayed(code)
	first := w.shell("redis-cli GET day")
	w.Clock().Skip(24 * time.Hour)
	for range 2 {
		if !w.send(code) || slices.Equal(w.shell("redis-cli GET day"), first) {
			t.Error("the job has an earlier day")
		}
	}
}

func TestTheCommandRunsAfterItsInputHasChanged(t *testing.T) {
	const code = `redis("SET", "price", open("price").read())`
	w := openWorld(t)
	w.shell("echo 1 >price")
	w.untilReplayed(code)
	w.shell("echo 20 >price")
	if w.send(code); !slices.Equal(w.shell("redis-cli GET price"), []string{"20"}) {
		t.Error("the job has the earlier price")
	}
}

func TestTheCommandFinishesAReplayAfterANewAnswer(t *testing.T) {
	const code = `job = uuid.uuid4()
if redis("RPUSH", "jobs", job) == ":2": redis("SET", "second", job)`
	w := openWorld(t)
	w.untilReplayed(code)
	if !w.send(code) {
		t.Error("the command has not seen the new answer")
	}
	if jobs, second := w.shell("redis-cli LRANGE jobs 1 -1"), w.shell("redis-cli GET second"); len(jobs) != 1 || !slices.Equal(jobs, second) {
		t.Errorf("the later jobs are %q, and the command has noted %q", jobs, second)
	}
}

func TestTheCommandReportsARefusalOfAReplay(t *testing.T) {
	const code = `assert redis("RPUSH", "jobs", 1)[0] == ":", "refused"`
	w := openWorld(t)
	w.untilReplayed(code)
	w.shell("redis-cli SET jobs text")
	if _, err := w.try(code); err == nil || !strings.Contains(err.Error(), "AssertionError: refused") {
		t.Errorf("got %v", err)
	}
}

func TestACommandThatDepartsFromAReplaySendsNothingTwice(t *testing.T) {
	const code = `redis("RPUSH", "jobs", os.path.exists("flag"))`
	w := openWorld(t)
	w.untilReplayed(code)
	w.shell("touch flag")
	_, err := w.try(code)
	if length := w.shell("redis-cli LLEN jobs"); !strings.Contains(fmt.Sprint(err), "other requests") || length[0] != "2" {
		t.Errorf("got %v and %s jobs", err, length)
	}
}
