package project

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/moby/sys/capability"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
)

// The folders that mqlab adds to the tested container. Each is a volume, because an engine in a virtual machine may not
// see the host's files.
const (
	// Folder is read-only. It has Program, and the host's files that a test needs.
	Folder  = "/.mqlab"
	Program = Folder + "/mqlab"
	// Scratch has mqlab's temporary folders, because an overlay cannot keep its writes in a container's own files.
	Scratch = "/.mqlab-tmp"
)

// Waiter returns the entrypoint of the tested container. It only waits, with the service's user and variables.
func Waiter() []string { return []string{Program, "inside", "wait"} }

// Holder returns the entrypoint of the container that holds a neighbour's image.
func Holder(service string) []string { return []string{Program, "inside", "hold", service} }

// Needed returns the capabilities that the tested container has for mqlab, besides the engine's defaults.
func Needed() []string { return []string{"SYS_ADMIN", "SYS_PTRACE"} }

// Container is what the host tells the mqlab in the tested container.
type Container struct {
	Added, Dropped []string // the capabilities, as the compose file names them
	Neighbours     []Service
}

// Inside is the project as the mqlab in the tested container sees it.
type Inside struct {
	Container
	Account *confine.Account // of the program

	addresses sync.Map // of each host name
}

// InsideOf returns nil unless mqlab runs in the tested container.
func InsideOf(ctx context.Context) *Inside {
	in, _ := ctx.Value(key{}).(*Inside)
	return in
}

// Enter prepares this process, which runs as root in the tested container. It takes over the service's variables, so
// that the program gets none of root's and none of mqlab's.
func Enter(ctx context.Context, c Container) (*Inside, error) {
	waiter, err := awaitProcess(ctx, Waiter())
	if err != nil {
		return nil, fmt.Errorf("find the container's first process: %w", err)
	}
	status, noStatus := os.ReadFile(waiter + "/status")
	variables, noVariables := os.ReadFile(waiter + "/environ")
	if err := errors.Join(noStatus, noVariables); err != nil {
		return nil, fmt.Errorf("read the service's user and variables: %w", err)
	}
	os.Clearenv()
	for variable := range strings.SplitSeq(string(variables), "\x00") {
		name, value, _ := strings.Cut(variable, "=")
		_ = os.Setenv(name, value) // fails for the empty name at the end
	}
	net.DefaultResolver.PreferGo = true // the host's C library cannot use the image's plug-ins
	a := accountIn(string(status))
	a.Dropped = c.dropped()
	tempdir.Relocate(Scratch, int(a.UID), int(a.GID))
	return &Inside{Container: c, Account: a}, nil
}

// awaitProcess returns the folder in /proc of the process whose command line begins with some words. An init process
// may not have started it yet.
func awaitProcess(ctx context.Context, words []string) (string, error) {
	const patience, pause = 30 * time.Second, 10 * time.Millisecond
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		lines, _ := filepath.Glob("/proc/[0-9]*/cmdline") // the pattern is valid
		for _, file := range lines {
			if line, _ := os.ReadFile(file); strings.HasPrefix(string(line), strings.Join(words, "\x00")+"\x00") { // empty if it has ended
				return filepath.Dir(file), nil
			}
		}
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(pause):
		}
	}
}

// accountIn reads the status file of a process.
func accountIn(status string) *confine.Account {
	numbers := map[string][]uint32{}
	for line := range strings.Lines(status) {
		name, values, _ := strings.Cut(line, ":")
		for value := range strings.FieldsSeq(values) {
			if n, err := strconv.ParseUint(value, 10, 32); err == nil {
				numbers[name] = append(numbers[name], uint32(n))
			}
		}
	}
	return &confine.Account{UID: numbers["Uid"][0], GID: numbers["Gid"][0], Groups: numbers["Groups"]}
}

// dropped returns the capabilities that the container would lack without mqlab, by the rules of the engine.
func (c Container) dropped() (mask uint64) {
	has := func(list []string, name string) bool {
		return slices.ContainsFunc(list, func(given string) bool { return strings.TrimPrefix(strings.ToUpper(given), "CAP_") == name })
	}
	for _, known := range capability.ListKnown() {
		name := strings.ToUpper(known.String())
		lacks := has(c.Dropped, name)
		if !has(c.Added, "ALL") {
			lacks = !has(c.Added, name) && (lacks || has(c.Dropped, "ALL") || has(Needed(), name))
		}
		if lacks {
			mask |= 1 << known
		}
	}
	return mask
}

// Root implements Project.
func (*Inside) Root(ctx context.Context, s Service) (string, error) {
	holder, err := awaitProcess(ctx, Holder(s.Name))
	if err != nil {
		return "", fmt.Errorf("find the container with the image of %s: %w", s.Name, err)
	}
	return holder + "/root", nil
}

// At implements Project. If no neighbour has the address, any of their images may serve.
func (in *Inside) At(ctx context.Context, address string) []Service {
	if s, found := in.Neighbour(ctx, address); found && !s.Local {
		return []Service{s}
	}
	return in.Neighbours
}

// Neighbour returns the service that has the host of HOST:PORT, also if its container has ended.
func (in *Inside) Neighbour(ctx context.Context, address string) (Service, bool) {
	host, _, _ := net.SplitHostPort(address) // a socket has no host
	for _, s := range in.Neighbours {
		isOwn := func(ip netip.Addr) bool {
			return s.Local && ip.IsLoopback() || slices.Contains(in.resolve(ctx, s.Name), ip)
		}
		isNamed := func(name string) bool { return strings.EqualFold(name, host) }
		if isNamed(s.Name) || slices.ContainsFunc(s.Aliases, isNamed) || slices.ContainsFunc(in.resolve(ctx, host), isOwn) {
			return s, true
		}
	}
	return Service{}, false
}

// Runs reports whether the program can reach a neighbour now. The engine forgets the name of a container that has ended.
func (in *Inside) Runs(ctx context.Context, s Service) bool {
	return s.Local || lookUp(ctx, s.Name) != nil
}

// Knows reports whether a host is on one of the container's networks. The engine closes those, but an older one still
// resolves the names of the internet.
func (in *Inside) Knows(ctx context.Context, host string) bool {
	own, _ := net.InterfaceAddrs() // without them, every host is refused
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		subnet, err := netip.ParsePrefix(a.String())
		return err == nil && slices.ContainsFunc(in.resolve(ctx, host), subnet.Contains)
	})
}

// resolve asks only once. All neighbours have started before the test.
func (in *Inside) resolve(ctx context.Context, host string) []netip.Addr {
	if known, found := in.addresses.Load(host); found {
		return known.([]netip.Addr)
	}
	ips := lookUp(ctx, host)
	in.addresses.Store(host, ips)
	return ips
}

func lookUp(ctx context.Context, host string) []netip.Addr {
	const patience = 3 * time.Second // the engine answers at once for its own names
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), patience)
	defer cancel()
	ips, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", host) // an unknown host has no addresses
	for i, ip := range ips {
		ips[i] = ip.Unmap()
	}
	return ips
}
