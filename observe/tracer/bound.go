//go:build linux && (amd64 || arm64)

package tracer

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// tellBound calls Options.Bound if a call succeeds. address returns "" if there is nothing to tell.
func (l *loop) tellBound(c *call, address func() string) {
	if l.options.Bound == nil {
		return
	}
	earlier := l.after[c.thread]
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		if *result(r) == 0 {
			if a := address(); a != "" {
				l.options.Bound(a)
			}
		}
		if earlier != nil {
			earlier(r)
		}
	}
}

// boundAddress returns the address of a bind(), or "" for UDP and for a port that the kernel chooses.
func (c *call) boundAddress() string {
	b := c.read(c.arg(1), min(c.arg(2), unix.SizeofSockaddrAny))
	if addr, ok := parse(b); ok && addr.Port() != 0 && c.protocol() == "tcp" {
		return addr.String()
	}
	return c.absolute(unixPath(b))
}

// absolute completes the path of a Unix socket.
func (c *call) absolute(path string) string {
	if path == "" || path[0] == '/' || path[0] == '@' {
		return path
	}
	dir, _ := os.Readlink(fmt.Sprintf("/proc/%d/cwd", c.thread)) // empty if the process has ended
	return filepath.Join(dir, path)
}

// chosenAddress returns the address of a listening TCP socket whose port the kernel has chosen, or "".
func (c *call) chosenAddress() string {
	const localColumn, inodeColumn, lineLength = 1, 9, 150
	if !c.overTCP() {
		return ""
	}
	table := "tcp"
	if strings.Contains(c.protocolName(), "v6") {
		table = "tcp6"
	}
	file, err := os.Open(fmt.Sprintf("/proc/%d/net/%s", c.thread, table))
	if err != nil { // the process has ended
		return ""
	}
	defer file.Close()
	// The listeners come first. With short reads, the kernel need not go through its large table of all connections.
	name, lines := c.opened(0), bufio.NewReaderSize(file, lineLength)
	for line, err := lines.ReadString('\n'); err == nil; line, err = lines.ReadString('\n') {
		if columns := strings.Fields(line); len(columns) > inodeColumn && "socket:["+columns[inodeColumn]+"]" == name {
			return tableAddress(columns[localColumn]).String()
		}
	}
	return ""
}

// tableAddress reads an address of /proc/net/tcp or tcp6, whose host consists of words in the machine's byte order.
func tableAddress(column string) netip.AddrPort {
	words, digits, _ := strings.Cut(column, ":")
	var host []byte
	for text := range slices.Chunk([]byte(words), 8) {
		word, _ := strconv.ParseUint(string(text), 16, 32)
		host = binary.NativeEndian.AppendUint32(host, uint32(word))
	}
	addr, _ := netip.AddrFromSlice(host)
	port, _ := strconv.ParseUint(digits, 16, 16)
	return netip.AddrPortFrom(addr.Unmap(), uint16(port))
}
