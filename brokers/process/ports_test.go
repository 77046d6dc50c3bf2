package process

import (
	"fmt"
	"net"
	"os/exec"
	"slices"
	"testing"
)

func listen(t *testing.T, port int) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = ln.Close() })
	return ln
}

func freePorts(t *testing.T, n int) []int {
	t.Helper()
	ports, err := FreePorts(n)
	if err != nil || len(ports) != n || ports[n-1] != ports[0]+n-1 {
		t.Fatalf("got the ports %v, want %d consecutive ports; %v", ports, n, err)
	}
	return ports
}

func TestKernelDoesNotHandOutFreePorts(t *testing.T) {
	ports := freePorts(t, 20)
	for range 3000 {
		ln := listen(t, 0)
		if port := ln.Addr().(*net.TCPAddr).Port; slices.Contains(ports, port) {
			t.Fatalf("a listener has got port %d", port)
		}
		_ = ln.Close()
	}
}

func TestFreePortsSkipAPortInUse(t *testing.T) {
	taken := freePorts(t, 3)[1]
	listen(t, taken)
	portsTaken.Add(-3) // the same ports come next
	if ports := freePorts(t, 3); slices.Contains(ports, taken) {
		t.Errorf("the ports %v include %d", ports, taken)
	}
}

func TestPortIsReleasedWhileProcessesStart(t *testing.T) {
	port, started := freePorts(t, 1)[0], make(chan error, 1)
	go func() {
		var err error
		for i := 0; i < 300 && err == nil; i++ {
			err = exec.CommandContext(t.Context(), "true").Run()
		}
		started <- err
	}()
	var held error
	for len(started) == 0 && held == nil {
		held = tryPort(port)
	}
	if err := <-started; err != nil || held != nil {
		t.Errorf("start processes: %v; bind port %d: %v", err, port, held)
	}
}
