package entry

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"syscall"

	"golang.org/x/sys/unix"
)

// Role is the root folder and the account that a child of root takes before it becomes the program. The zero value
// changes nothing. The child does that itself, because it may not be able to start in another root.
type Role struct {
	Assumed   bool
	Root, Dir string // Root may be empty
	UID, GID  uint32
	Groups    []uint32
	Dropped   uint64 // a bit for each capability
}

const roleFormat = "%t %q %q %d %d %d %d\n"

func (r Role) write(w io.Writer) error {
	_, err := fmt.Fprintf(w, roleFormat, r.Assumed, r.Root, r.Dir, r.UID, r.GID, r.Dropped, len(r.Groups))
	return cmp.Or(err, binary.Write(w, binary.NativeEndian, r.Groups))
}

func readRole(from io.Reader) (r Role, err error) {
	var groups int
	if _, err := fmt.Fscanf(from, roleFormat, &r.Assumed, &r.Root, &r.Dir, &r.UID, &r.GID, &r.Dropped, &groups); err != nil {
		return r, err
	}
	r.Groups = make([]uint32, groups)
	return r, binary.Read(from, binary.NativeEndian, r.Groups)
}

// assume changes only the calling thread, which is about to execute the program.
func (r Role) assume() error {
	if !r.Assumed {
		return nil
	}
	if r.Root != "" {
		if err := unix.Chroot(r.Root); err != nil {
			return err
		}
	}
	groups := make([]int, len(r.Groups))
	for i, g := range r.Groups {
		groups[i] = int(g)
	}
	if err := cmp.Or(unix.Chdir(r.Dir), r.dropCapabilities(), unix.Setgroups(groups), setID(unix.SYS_SETGID, r.GID)); err != nil {
		return err
	}
	return setID(unix.SYS_SETUID, r.UID)
}

// dropCapabilities clears both sets from which a program gets its capabilities when root executes it.
func (r Role) dropCapabilities() error {
	for c := range uintptr(64) {
		held, _ := unix.PrctlRetInt(unix.PR_CAPBSET_READ, c, 0, 0, 0) // fails for one that the kernel lacks
		if held != 1 || r.Dropped&(1<<c) == 0 {
			continue
		}
		if err := unix.Prctl(unix.PR_CAPBSET_DROP, c, 0, 0, 0); err != nil {
			return err
		}
	}
	header, sets := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, [2]unix.CapUserData{}
	if err := unix.Capget(&header, &sets[0]); err != nil {
		return err
	}
	sets[0].Inheritable &^= uint32(r.Dropped)
	sets[1].Inheritable &^= uint32(r.Dropped >> 32)
	return unix.Capset(&header, &sets[0])
}

func setID(call uintptr, id uint32) error {
	if _, _, number := syscall.RawSyscall(call, uintptr(id), 0, 0); number != 0 {
		return number
	}
	return nil
}
