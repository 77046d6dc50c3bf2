//go:build linux

package sandbox

import (
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/scenario"
)

const redisCommand = ": exec redis-server --bind 127.0.0.1 --save '' "

func TestEachWorldHasItsOwnCommand(t *testing.T) {
	t.Chdir(t.TempDir())
	port := strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
	server := "redis://127.0.0.1:" + port
	first := openWorld(t, configOf(scenario.Test{
		Servers: []string{port + redisCommand + "--port {port}"},
		Setup:   "redis-cli -p " + port + " RPUSH l set-up",
	}))
	saved := first.save()
	if first.HasFixedPorts() {
		t.Error("{port} counts as a fixed port")
	}
	other, err := saved.Open(t.Context(), first.Config)
	must(t, err)
	t.Cleanup(func() { must(t, other.Close()) })
	second := world{other, t}
	first.write(server + ": RPUSH l first")
	second.write(server + ": RPUSH l second")
	first.expect(server+": LRANGE l 0 -1", "first set-up")
	second.expect(server+": LRANGE l 0 -1", "second set-up")
}

// The server polls its first listener, so that mqlab is sure to see it.
func TestAServerMayTryItsPortBeforeItStarts(t *testing.T) {
	t.Chdir(t.TempDir())
	port := strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
	const try = `: python3 -c 'import select, socket, time
with socket.create_server(("127.0.0.1", {port})) as s:
    while not select.select([s], [], [], 0)[0]: pass
time.sleep(0.5)';`
	w := openWorld(t, configOf(scenario.Test{Servers: []string{port + try + strings.TrimPrefix(redisCommand, ":") + "--port {port}"}}))
	w.write("redis://127.0.0.1:" + port + ": SET started yes")
}

func TestALaterSnapshotSkipsNoTimeAfterAServersStart(t *testing.T) {
	t.Chdir(t.TempDir())
	port := strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
	w := openWorld(t, configOf(scenario.Test{Servers: []string{port + redisCommand + "--port {port}"}}))
	const later = 48 * time.Hour
	must(t, w.Restore(t.Context(), w.save().Later(later)))
	w.expect("exec: redis-cli -p "+port+" INFO server | grep -o 'uptime_in_days:[0-9]*'", "uptime_in_days:0")
	if ahead := w.Clock().Ahead(); ahead != later {
		t.Errorf("the clock is %s ahead", ahead)
	}
}

func TestAnyOtherAddressOfACommandIsFixed(t *testing.T) {
	t.Chdir(t.TempDir())
	port := strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
	for name, flags := range map[string]string{"port": "--port " + port, "socket": "--port {port} --unixsocket redis.sock"} {
		t.Run(name, func(t *testing.T) {
			w := openWorld(t, configOf(scenario.Test{Servers: []string{port + redisCommand + flags}}))
			w.write("redis://127.0.0.1:" + port + ": SET started yes")
			if !w.HasFixedPorts() {
				t.Error("another world may use the same address")
			}
		})
	}
}

func TestASeedGetsTheVariablesOfTheSetUp(t *testing.T) {
	t.Chdir(t.TempDir())
	w := openWorld(t, configOf(scenario.Test{Env: []string{"DATABASE_URL=sqlite:shop.db"}}))
	w.write("exec: echo $DATABASE_URL >seen")
	w.expect("exec: cat seen", "sqlite:shop.db")
}

// A server that kept running would still have its working folder in the overlay of an earlier run.
func TestAServerMayWriteItsFirstFileAfterARestore(t *testing.T) {
	t.Chdir(t.TempDir())
	port := strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
	w := openWorld(t, configOf(scenario.Test{Servers: []string{port + redisCommand + "--port {port}"}, Setup: "touch prepared"}))
	must(t, w.Restore(t.Context(), w.save()))
	w.write("redis://127.0.0.1:" + port + ": SAVE")
	w.expect("exec: ls", "dump.rdb prepared")
}
