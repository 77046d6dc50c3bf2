//go:build linux

package sandbox

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	neturl "net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/run/request"
	"github.com/mqlab/mqlab/servicetest/sender"
)

// bystander is one of the user's servers, which counts its connections.
func bystander(t *testing.T, network, address string) (_ string, connections *atomic.Int32) {
	t.Helper()
	ln, err := new(net.ListenConfig).Listen(t.Context(), network, address)
	must(t, err)
	connections = new(atomic.Int32)
	s := &httptest.Server{Listener: ln, Config: &http.Server{
		Handler:   http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "real") }),
		ConnState: func(net.Conn, http.ConnState) { connections.Add(1) },
	}}
	s.Start()
	t.Cleanup(s.Close)
	return strings.Replace(ln.Addr().String(), "127.0.0.1", "localhost", 1), connections
}

func TestNetworkIsClosed(t *testing.T) {
	const curl = "exec: curl -sS --noproxy '*' "
	reached, _ := bystander(t, "tcp", "127.0.0.1:0")
	reachedSocket, _ := bystander(t, "unix", t.TempDir()+"/a")
	mocked, toMocked := bystander(t, "tcp", "127.0.0.1:0")
	w := openWorld(t, configOf(scenario.Test{Reach: []string{reached, reachedSocket}, Mocks: []string{mocked}}))
	w.expect(curl+reached, "real")
	w.expect(curl+"--unix-socket "+reachedSocket+" localhost", "real")
	if w.expect(curl+"https://"+mocked, "{}"); toMocked.Load() > 0 {
		t.Error("the mocked server has had a connection")
	}

	var refused []string
	for _, form := range []string{curl + "%s", curl + "https://%s", curl + "smtp://%s", "http://%s/rows", curl + "--unix-socket %s localhost", curl + "-d x %s/v1/traces"} {
		network, address := "tcp", "127.0.0.1:0"
		if strings.Contains(form, "socket") {
			network, address = "unix", t.TempDir()+"/b"
		}
		address, connections := bystander(t, network, address)
		for range 2 {
			if _, err := w.try(fmt.Sprintf(form, address)); err == nil || connections.Load() > 0 {
				t.Errorf("%s: got %v and %d connections", form, err, connections.Load())
			}
		}
		if w.network.Setbacks(); !strings.Contains(form, "traces") {
			w.expectNote("--reach " + address)
			refused = append(refused, address)
		}
	}
	if slices.Sort(refused); !slices.Equal(w.Refused(), refused) {
		t.Errorf("refused %q, want %q", w.Refused(), refused)
	}
}

func TestDatagramsVanish(t *testing.T) {
	collector, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	t.Cleanup(func() { must(t, collector.Close()) })
	send := fmt.Sprintf(`/usr/bin/python3 -c 'import socket, sys; s = socket.socket(type=socket.SOCK_DGRAM); to = "127.0.0.1", %d; `+
		`text = sys.argv[1].encode(); print(s.sendto(text, to)); s.connect(to); print(s.send(text))' `, collector.LocalAddr().(*net.UDPAddr).Port)
	openWorld(t, configOf(scenario.Test{})).expect("exec: "+send+"inside", "6 6")
	shell(t, send+"outside")
	first := make([]byte, 100)
	if n, err := collector.Read(first); err != nil || string(first[:n]) != "outside" {
		t.Errorf("the first datagram is %q; %v", first[:n], err)
	}
}

func freeAddress(t testing.TB) string {
	t.Helper()
	ports, err := process.FreePorts(1)
	must(t, err)
	return fmt.Sprint("127.0.0.1:", ports[0])
}

func TestRestoreOfCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	inFiles, inMemory := freeAddress(t), freeAddress(t)
	port := func(address string) string { return strings.TrimPrefix(address, "127.0.0.1:") }
	const server = redisCommand + "--port {port} "
	w := openWorld(t, configOf(scenario.Test{
		Servers: []string{port(inFiles) + server + "--appendonly yes", port(inMemory) + server},
		Setup:   fmt.Sprintf("mkdir once && redis-cli -p %s RPUSH l set-up && redis-cli -p %s RPUSH l set-up", port(inFiles), port(inMemory)),
	}))
	w.write("redis://" + inFiles + ": RPUSH l saved")
	loaded := "exec: until redis-cli -p " + port(inFiles) + " PING | grep PONG; do :; done"
	saved := w.save()
	w.write(loaded)
	w.write("redis://" + inFiles + ": RPUSH l later")
	w.write("redis://" + inMemory + ": RPUSH l later")
	must(t, w.Restore(t.Context(), saved))
	w.write(loaded)
	w.expect("redis://"+inFiles+": LRANGE l 0 -1", "saved set-up")
	w.expect("redis://"+inMemory+": LRANGE l 0 -1", "set-up")
	if left := shell(t, "ls"); left != "" {
		t.Errorf("the user's folder has %s", left)
	}
}

// A server that closes its connections first leaves its port in TIME_WAIT.
func TestACommandGetsItsFixedPortAgainAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	address := freeAddress(t)
	port := strings.TrimPrefix(address, "127.0.0.1:")
	const server = `%s: exec perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(LocalAddr => "%s", Listen => 5) or die $!; $s->accept while 1'`
	w := openWorld(t, configOf(scenario.Test{Servers: []string{fmt.Sprintf(server, port, address)}}))
	call := "exec: bash -c 'cat </dev/tcp/127.0.0.1/" + port + " && echo closed'"
	w.expect(call, "closed")
	w.save()
	w.expect(call, "closed")
}

// fencedGuide leaves each port as it is, unless the service has moved.
type fencedGuide struct {
	fence *launch.Fence
	moved uint16
}

func (g fencedGuide) Connect(to netip.AddrPort) uint16 { return cmp.Or(g.moved, to.Port()) }
func (fencedGuide) Send()                              {}
func (g fencedGuide) Fence() *launch.Fence             { return g.fence }

func TestRequestsStayInside(t *testing.T) {
	t.Chdir(t.TempDir())
	theirs, connections := bystander(t, "tcp", "127.0.0.1:0")
	ours := freeAddress(t)
	w := openWorld(t, configOf(scenario.Test{Setup: "/usr/bin/python3 -um http.server --bind " + strings.Replace(ours, ":", " ", 1) + " >out & until grep -s Serving out; do sleep 0.05; done"}))
	for _, form := range []string{"GET http://%s/", "curl -f --noproxy '*' http://%s/"} {
		for address, works := range map[string]bool{ours: true, theirs: false} {
			text := fmt.Sprintf(form, address)
			if err := request.Call(t.Context(), scenario.Fixture{Request: text}, nil, fencedGuide{fence: w.Fence}); (err == nil) != works || connections.Load() > 0 {
				t.Errorf("%s: got %v and %d connections", text, err, connections.Load())
			}
		}
	}
}

func TestOnlyACollectorsPortPassesForTelemetry(t *testing.T) {
	const logstash, sinatra = "logs.invalid:4560", "pay.invalid:4567"
	w := openWorld(t, configOf(scenario.Test{}))
	for _, address := range []string{logstash, sinatra} {
		if _, err := w.try("http://" + address + "/charges"); err == nil {
			t.Errorf("%s has answered", address)
		}
		w.network.Setbacks()
		w.expectNote("--mock " + address)
	}
	if got := w.Refused(); !slices.Equal(got, []string{sinatra}) {
		t.Errorf("refused %q, want only %s", got, sinatra)
	}
}

func TestProgramDoesNotShareItsPortWithTheUsersInstance(t *testing.T) {
	theirs, _ := bystander(t, "tcp", "127.0.0.1:0")
	w := openWorld(t, configOf(scenario.Test{}))
	listening := make(chan uint16, 1)
	p, err := w.Fence.Broker.Start(t.Context(), launch.Options{
		Command: []string{"/usr/bin/python3", "-m", "http.server", "--bind", "127.0.0.1", strings.TrimPrefix(theirs, "localhost:")},
		Output:  io.Discard,
		Listen:  func(_, port uint16) { listening <- port },
	})
	must(t, err)
	t.Cleanup(func() {
		p.Kill()
		<-p.Done()
	})
	select {
	case port := <-listening:
		if ours := fmt.Sprint("localhost:", port); !w.Fence.Knows(ours) || w.Fence.Knows(theirs) {
			t.Errorf("the fence should open %s, and not %s", ours, theirs)
		}
		for _, client := range []string{"GET ", "curl -f --noproxy '*' "} {
			must(t, request.Call(t.Context(), scenario.Fixture{Request: client + "http://" + theirs + "/"}, nil, fencedGuide{w.Fence, port}))
		}
	case <-p.Done():
		t.Error("the program has got no port")
	}
}

func TestAnEarlyCallToTheProgramsOwnPortIsNoRefusal(t *testing.T) {
	const dialsThenListens = `
import socket, sys, urllib.request
try: urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://127.0.0.1:" + sys.argv[1])
except OSError: pass
socket.create_server(("127.0.0.1", int(sys.argv[1])))`
	ports, err := process.FreePorts(1)
	must(t, err)
	w := openWorld(t, configOf(scenario.Test{}))
	w.MovesPorts = true
	p, err := w.Fence.Broker.Start(t.Context(), launch.Options{
		Command: []string{"/usr/bin/python3", "-c", dialsThenListens, fmt.Sprint(ports[0])}, Output: io.Discard,
	})
	must(t, err)
	<-p.Done()
	w.network.Setbacks()
	if got := w.Refused(); len(got) > 0 {
		t.Errorf("refused %q, which is the program's own port", got)
	}
}

func TestHelpersFollowTheProgramToItsMovedPort(t *testing.T) {
	theirs, connections := bystander(t, "tcp", "127.0.0.1:0")
	w := openWorld(t, configOf(scenario.Test{}))
	w.MovesPorts = true
	start := func(name string) (stop func()) {
		dir, listening := t.TempDir(), make(chan struct{})
		must(t, os.WriteFile(dir+"/name", []byte(name), 0o600))
		p, err := w.Fence.Broker.Start(t.Context(), launch.Options{
			Command: []string{"/usr/bin/python3", "-m", "http.server", "-d", dir, "--bind", "127.0.0.1", strings.TrimPrefix(theirs, "localhost:")},
			Output:  io.Discard,
			Listen:  func(_, _ uint16) { close(listening) },
		})
		must(t, err)
		stop = func() {
			p.Kill()
			<-p.Done()
		}
		t.Cleanup(stop)
		select {
		case <-listening:
		case <-p.Done():
			t.Fatal("the program has got no port")
		}
		return stop
	}
	url := "http://" + theirs + "/name"
	curl := "curl -fsS --noproxy '*' " + url
	send, err := sender.Open(t.Context(), wire.NoProtocol(), &neturl.URL{}, nil)
	must(t, err)
	t.Cleanup(send.Close)
	send.Confine(w.Clock(), w.Fence)
	expect := func(name string) {
		t.Helper()
		w.expect(url, name)
		w.expect("exec: "+curl, name)
		w.write("exec: " + curl + " | grep " + name)
		must(t, send.Send(t.Context(), scenario.Fixture{Body: []byte(curl + " | grep " + name)}, io.Discard))
	}

	stopFirst, stopSecond := start("first"), start("second")
	expect("first")
	stopFirst()
	expect("second")
	stopSecond()
	for _, text := range []string{url, "exec: " + curl} {
		if got, err := w.try(text); err == nil {
			t.Errorf("%s: got %q without a program", text, got)
		}
	}
	start("third")
	expect("third")
	if w.network.Setbacks(); len(w.Refused()) > 0 || connections.Load() > 0 {
		t.Errorf("refused %q, and the user's instance has had %d connections", w.Refused(), connections.Load())
	}
}
