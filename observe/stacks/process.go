package stacks

import (
	"debug/elf"
	"encoding/binary"
	"fmt"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
)

// process is a process of the program, as /proc shows it.
type process struct {
	pid        int
	executable string
	code       []string // see NewReader
	memory     *os.File // nil unless the runtime has opened it
	litter     string   // a file that the runtime has made the process create
}

func (p *process) close() {
	_ = p.memory.Close()    // only read
	_ = os.Remove(p.litter) // only a killed process leaves it behind
}

func (p *process) path(name string) string { return fmt.Sprintf("/proc/%d/%s", p.pid, name) }

// text returns a file of /proc, or "" if the process has ended.
func (p *process) text(name string) string {
	b, _ := os.ReadFile(p.path(name))
	return string(b)
}

// absolute resolves a path against the working directory of the process.
func (p *process) absolute(file string) string {
	if path.IsAbs(file) {
		return file
	}
	dir, _ := os.Readlink(p.path("cwd"))
	return path.Join(dir, file)
}

// bytes reads memory. Unreadable memory is zero.
func (p *process) bytes(address, size uint64) []byte {
	const most = 256 << 20
	b := make([]byte, min(size, most))
	_, _ = p.memory.ReadAt(b, int64(address))
	return b
}

func (p *process) words(address, count uint64) []uint64 {
	b := p.bytes(address, 8*count)
	words := make([]uint64, len(b)/8)
	for i := range words {
		words[i] = binary.LittleEndian.Uint64(b[8*i:])
	}
	return words
}

func (p *process) uint32(address uint64) uint64 {
	return uint64(binary.LittleEndian.Uint32(p.bytes(address, 4)))
}

var fileStart = lazy.Regexp(`(?m)^([0-9a-f]+)-\S+ \S+ 0+ \S+ \d+ +(/.*)$`)

// images calls f for the executable, and for each library whose name has a prefix. shift turns an address of the
// file into an address in memory.
func (p *process) images(prefix string, f func(file *elf.File, shift uint64)) {
	seen := map[string]bool{}
	for _, m := range fileStart().FindAllStringSubmatch(p.text("maps"), -1) {
		name, wanted := "root"+m[2], prefix != "" && strings.HasPrefix(path.Base(m[2]), prefix)
		if m[2] == p.executable {
			name, wanted = "exe", true
		}
		if !wanted || seen[name] {
			continue
		}
		seen[name] = true
		if file, err := elf.Open(p.path(name)); err == nil {
			start, _ := strconv.ParseUint(m[1], 16, 64) // the pattern has checked it
			f(file, start-firstAddress(file))
			_ = file.Close() // only read
		}
	}
}

func firstAddress(file *elf.File) uint64 {
	for _, segment := range file.Progs {
		if segment.Type == elf.PT_LOAD {
			return segment.Vaddr - segment.Off
		}
	}
	return 0
}

// link finds the addresses of exported functions, and reports whether the process has them all.
func (p *process) link(library string, functions map[string]*uint64) bool {
	found := map[string]bool{}
	p.images(library, func(file *elf.File, shift uint64) {
		symbols, _ := file.DynamicSymbols() // a static executable has none
		for _, s := range symbols {
			if address := functions[s.Name]; address != nil && s.Section != elf.SHN_UNDEF {
				*address, found[s.Name] = shift+s.Value, true
			}
		}
	})
	return len(found) == len(functions)
}
