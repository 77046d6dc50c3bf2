//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"net"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

func TestCPUTimesCoverTheProgramAndItsTracer(t *testing.T) {
	r := ride(t, python(`import signal
print("started")
signal.pause()`))
	r.expect("started")
	l := r.clock.passengers()[0].(*loop)
	times := l.cpuTimes()
	for name, clock := range map[string]int32{"program": processClock(l.pid), "tracer": threadClock(l.tracer)} {
		if times[clock] == (unix.Timespec{}) {
			t.Errorf("the %s has used no CPU time", name)
		}
	}
}

func TestASkipLeavesADormantThreadAsleep(t *testing.T) {
	o := python(`import ctypes, os, threading, time
def sleep(name):
    ctypes.CDLL(None).prctl(15, name.encode())  # PR_SET_NAME
    os.write(1, b"started\n")  # print writes the line's end separately, so two threads could mix their lines
    time.sleep(3600 if name == "housekeeper" else 7200)
    print(name, flush=True)
threading.Thread(target=sleep, args=["housekeeper"]).start()
while "housekeeper" not in "".join(open(f"/proc/self/task/{t.native_id}/comm").read() for t in threading.enumerate()):
    time.sleep(0.001)
sleep("session")`)
	o.Dormant = func(name, _ string) bool { return name == "housekeeper" }
	r := ride(t, o)
	r.expect("started")
	r.expect("started")
	r.skip(2, time.Hour)
	r.expect("session")
}

func TestAProgramIsNotIdleWhileItAwaitsAGreeting(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	defer server.Close()
	o := python(fmt.Sprintf(`import socket
server = socket.create_connection(("127.0.0.1", %d))
print(server.recv(5).decode(), flush=True)
server.recv(1)`, server.Addr().(*net.TCPAddr).Port))
	o.Answered = func(Change) {}
	r := ride(t, o)
	conn, err := server.Accept()
	check(t, err)
	defer conn.Close()
	r.until(r.connecting)
	_, err = conn.Write([]byte("hello"))
	check(t, err)
	if r.expect("hello"); r.connecting() {
		t.Error("the program still awaits a greeting")
	}
}
