package process

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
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
	lowest := firstPort + portCount
	setting, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range") // only Linux has this file
	if _, _ = fmt.Sscan(string(setting), &lowest); lowest < firstPort+portCount {
		t.Skipf("this machine has widened the kernel's range to begin at port %d", lowest)
	}
	ports := freePorts(t, 20)
	for range 3000 {
		ln := listen(t, 0)
		if port := ln.Addr().(*net.TCPAddr).Port; slices.Contains(ports, port) {
			t.Fatalf("a listener got port %d", port)
		}
		_ = ln.Close()
	}
}

// The second round crosses the end of the range.
func TestCallsGetDifferentPorts(t *testing.T) {
	for _, start := range []int{0, 2*portCount - portOffset - 7} {
		portsTaken.Store(int64(start))
		var all []int
		for _, n := range []int{4, 2, 5, 1, 1, 3} {
			for _, port := range freePorts(t, n) {
				if slices.Contains(all, port) || port >= firstPort+portCount {
					t.Fatalf("got port %d after %v", port, all)
				}
				all = append(all, port)
			}
		}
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
	short.Skip(t)
	// Before its first process, Go probes the kernel with a child that ignores the fork lock.
	if err := exec.CommandContext(t.Context(), "true").Run(); err != nil {
		t.Fatal(err)
	}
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
