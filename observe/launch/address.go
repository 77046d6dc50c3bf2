package launch

import (
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/observe/tracer"
)

// systemSocket matches the sockets for logs, for user accounts and for the state of a service.
var systemSocket = regexp.MustCompile(`^(/dev/log$|(/var)?/run/systemd/(journal/|userdb/|notify$)|/var/lib/sss/pipes/)`)

// harmless reports whether a socket belongs to the system or is missing. The kernel then gives the true error.
func harmless(path string) bool {
	_, err := os.Stat(path)
	return systemSocket.MatchString(path) || path[0] != '@' && os.IsNotExist(err)
}

func loopback(port uint16) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), port)
}

// isLocal reports whether an address belongs to this machine.
func isLocal(a netip.Addr) bool {
	return a.IsLoopback() || a.IsUnspecified() || slices.ContainsFunc(interfaces(), func(own net.Addr) bool {
		return strings.HasPrefix(own.String(), a.WithZone("").String()+"/")
	})
}

var interfaces = sync.OnceValue(func() []net.Addr {
	all, _ := net.InterfaceAddrs() // without the list, only the loopback addresses are local
	return all
})

func addressOf(to tracer.Destination) string {
	if to.Path != "" {
		return to.Path
	}
	return to.Addr.String()
}

// nameOf returns a destination as the user knows it.
func nameOf(to tracer.Destination) string {
	if to.Host != "" {
		return net.JoinHostPort(to.Host, strconv.Itoa(int(to.Addr.Port())))
	}
	return canonical(addressOf(to))
}

func isSocket(address string) bool {
	return strings.Contains(address, "/") || strings.HasPrefix(address, "@") || !strings.Contains(address, ":")
}

// canonical returns the same text for all spellings of an address.
func canonical(address string) string {
	if strings.HasPrefix(address, "@") {
		return address
	}
	if isSocket(address) {
		path, _ := filepath.Abs(address) // without a working directory nothing runs
		if dir, err := filepath.EvalSymlinks(filepath.Dir(path)); err == nil {
			path = filepath.Join(dir, filepath.Base(path))
		}
		return path
	}
	host, port, _ := net.SplitHostPort(address) // a wrong address matches no connection
	if a, err := netip.ParseAddr(host); err == nil {
		if host = a.Unmap().String(); a.IsUnspecified() || host == "127.0.0.1" || host == "::1" {
			host = "localhost"
		}
	}
	return net.JoinHostPort(strings.ToLower(strings.TrimSuffix(host, ".")), port)
}

// listener is canonical for an address on this machine.
func listener(address string) string {
	if isSocket(address) {
		return canonical(address)
	}
	return canonical(loopback(portOf(address)).String())
}

var (
	numberedSocket = regexp.MustCompile(`(?:\.s\.PGSQL\.(\d+)|/mongodb-(\d+)\.sock)$`)
	redisSocket    = regexp.MustCompile(`/(redis|valkey)([._-]server)?\.sock(et)?$`)
	mysqlSocket    = regexp.MustCompile(`/(mysqld?|mariadb)\.sock$`)
)

// portOf returns the port of an address. For a Unix socket, it returns the port of the server that
// usually has such a socket, or 0.
func portOf(address string) uint16 {
	_, number, _ := net.SplitHostPort(address) // empty for a socket
	switch m := numberedSocket.FindStringSubmatch(address); {
	case m != nil:
		number = m[1] + m[2]
	case redisSocket.MatchString(address):
		number = "6379"
	case mysqlSocket.MatchString(address):
		number = "3306"
	}
	port, _ := strconv.ParseUint(number, 10, 16)
	return uint16(port)
}

func destinationOf(address string) tracer.Destination {
	if isSocket(address) {
		return tracer.Destination{Path: address}
	}
	addr, _ := netip.ParseAddrPort(strings.Replace(canonical(address), "localhost:", "127.0.0.1:", 1)) // a name is not local
	return tracer.Destination{Addr: addr}
}
