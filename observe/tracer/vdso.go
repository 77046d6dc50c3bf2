//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Programs read the time through the vDSO, a small library that the kernel maps into each process.
// The tracer gives each process a private copy. The copy ends with the skipped time and with
// wrappers that add it. Its symbols point to the wrappers.

// room is the number of bytes at the end of the vDSO that hold the skipped time and the wrappers. That time takes
// two words: seconds for the wall clocks, and then nanoseconds for the monotonic clocks.
const room, sizeofLead = 192, 16

// These have a bit for the ID of each clock that moves. The processor clocks 2 and 3 stay.
const wallClocks, monotonicClocks = 0x921, 0x2d2

// wrapper returns the code that stands in for a function. The arguments are places in the vDSO.
type wrapper func(at, original, seconds int) []byte

var native = binary.NativeEndian

// vdso is the patched copy.
type vdso []byte

func (v vdso) seconds() int { return len(v) - room }

// patched returns the copy for this kernel, whose vDSO is the same in every process.
var patched = sync.OnceValues(func() (vdso, error) {
	d, err := findDial(os.Getpid(), os.O_RDONLY)
	if err != nil {
		return nil, err
	}
	defer d.memory.Close()
	var h elf.Header64
	if err := binary.Read(io.NewSectionReader(d.memory, d.base, pageSize), native, &h); err != nil {
		return nil, err
	}
	end := h.Shoff + uint64(h.Shnum)*uint64(h.Shentsize) // the section headers come last
	v := make(vdso, (end+pageSize-1)&^(pageSize-1))
	if _, err := d.memory.ReadAt(v, d.base); err != nil {
		return nil, err
	}
	return v, v.patch(h)
})

// movable returns an error if no clock can be moved on this machine.
func movable() error {
	if _, err := patched(); err != nil {
		return fmt.Errorf("prepare a copy of the kernel's vDSO: %w", err)
	}
	return nil
}

func (v vdso) patch(h elf.Header64) error {
	const valueField, sizeFields = 8, 32 // in a symbol, and in a program header
	f, err := elf.NewFile(bytes.NewReader(slices.Clone(v)))
	if err != nil {
		return err
	}
	symbols, err := f.DynamicSymbols()
	if err != nil {
		return err
	}
	load := slices.IndexFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_LOAD })
	if load < 0 || f.Progs[load].Vaddr != 0 || int(f.Progs[load].Memsz) > v.seconds() {
		return errors.New("the vDSO has no room for more code")
	}
	sizes := v[int(h.Phoff)+load*int(h.Phentsize)+sizeFields:] // some loaders check that a symbol lies inside
	native.PutUint64(sizes, uint64(len(v)))
	native.PutUint64(sizes[8:], uint64(len(v)))

	tail := make([]byte, sizeofLead)
	table := v[f.SectionByType(elf.SHT_DYNSYM).Offset+elf.Sym64Size:] // symbols lacks the first entry
	for name, wrap := range wrappers {
		i := slices.IndexFunc(symbols, func(s elf.Symbol) bool { return s.Name == name })
		if i < 0 {
			return fmt.Errorf("the vDSO lacks %s", name)
		}
		at := v.seconds() + len(tail)
		tail = append(tail, wrap(at, int(symbols[i].Value), v.seconds())...)
		for n, alias := range symbols {
			if alias.Value == symbols[i].Value {
				native.PutUint64(table[n*elf.Sym64Size+valueField:], uint64(at))
			}
		}
	}
	copy(v[v.seconds():], tail)
	return nil
}

// dial sets the clock of a process. The open file belongs to the address space, so a write cannot
// damage an executable that the process has loaded since.
type dial struct {
	memory  *os.File
	base    int64 // the address of the vDSO
	seconds int64 // the address of the skipped seconds
	timers  bool  // the process has created a timerfd
}

func findDial(pid, mode int) (*dial, error) {
	const vdsoKey, sizeofPair = 33, 16 // AT_SYSINFO_EHDR
	vector, err := os.ReadFile(fmt.Sprintf("/proc/%d/auxv", pid))
	if err != nil {
		return nil, err
	}
	for pair := range slices.Chunk(vector, sizeofPair) {
		if len(pair) == sizeofPair && native.Uint64(pair) == vdsoKey {
			memory, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", pid), mode, 0)
			return &dial{memory: memory, base: int64(native.Uint64(pair[8:]))}, err
		}
	}
	return nil, errors.New("the process has no vDSO")
}

// openDial sets the clock of a stopped process. A process that has not just loaded an executable
// has inherited the copy.
func openDial(pid int, loaded bool, ahead lead) (d *dial, err error) {
	v, err := patched()
	if err == nil {
		err = asOwner(pid, func() (err error) { d, err = findDial(pid, os.O_RDWR); return err })
	}
	if err != nil {
		return nil, err
	}
	if d.seconds = d.base + int64(v.seconds()); loaded {
		_, err = d.memory.WriteAt(v, d.base)
	} else {
		err = d.check(v)
	}
	if err == nil {
		err = d.set(ahead)
	}
	if err != nil {
		return nil, errors.Join(err, d.memory.Close())
	}
	return d, nil
}

// check returns an error unless the process has the wrappers.
func (d *dial) check(v vdso) error {
	code := make([]byte, room-sizeofLead)
	if _, err := d.memory.ReadAt(code, d.seconds+sizeofLead); err != nil || !bytes.HasSuffix(v, code) {
		return errors.Join(errors.New("its parent runs in real time"), err)
	}
	return nil
}

func (d *dial) set(ahead lead) error {
	_, err := d.memory.WriteAt(native.AppendUint64(native.AppendUint64(nil, uint64(ahead.wall/time.Second)), uint64(ahead.monotonic)), d.seconds)
	return err
}

// asOwner calls f, which opens files of a process in /proc. In a container, root lacks the capability
// for the files of other users, so f is repeated as that user. The goroutine must be locked to its thread.
func asOwner(pid int, f func() error) error {
	err := f()
	var s unix.Stat_t
	if !errors.Is(err, os.ErrPermission) || os.Geteuid() != 0 || unix.Stat(fmt.Sprintf("/proc/%d", pid), &s) != nil {
		return err
	}
	_, _ = unix.Setfsgid(int(s.Gid)), unix.Setfsuid(int(s.Uid)) // f fails again if these calls have failed
	defer func() { _, _ = unix.Setfsuid(0), unix.Setfsgid(os.Getegid()) }()
	return f()
}
