package image

import (
	"cmp"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// World is where a copy runs.
type World struct {
	Root   Root
	Output *os.File
}

// Revive takes a result of Spawn, to which the calling thread has attached with PTRACE_SEIZE. It moves the process into a
// world, and gives it its files and its threads. It returns the IDs of those threads by their IDs in the image, and leaves
// them stopped. The image needs CAP_SYS_CHROOT, which the copy keeps only as root.
func (im *Image) Revive(pid int, w World) (threads map[int]int, _ error) {
	main := im.puppet(newGroup(pid), pid)
	main.err = unix.PtraceInterrupt(pid)
	if main.err == nil {
		_, main.err = main.awaitStop(pid)
	}
	if err := im.move(main, w); err != nil {
		return nil, err
	}
	for _, t := range im.timers {
		t.create(main, im.scratch)
	}
	const asThread = unix.CLONE_VM | unix.CLONE_FS | unix.CLONE_FILES | unix.CLONE_SIGHAND | unix.CLONE_THREAD | unix.CLONE_SYSVSEM
	threads = map[int]int{im.threads[0].id: pid}
	for _, t := range im.threads[1:] {
		if threads[t.id] = int(main.call(unix.SYS_CLONE, asThread)); main.err == nil {
			_, main.err = main.awaitStop(threads[t.id])
		}
	}
	err := main.err
	for i := 0; i < len(im.threads) && err == nil; i++ {
		err = im.threads[i].restore(im.puppet(main.group, threads[im.threads[i].id]))
	}
	if err != nil {
		return nil, fmt.Errorf("copy the threads and the timers: %w", err)
	}
	return threads, nil
}

// move gives a process its root folder, its working folder and its open files.
func (im *Image) move(main *puppet, w World) error {
	box := openMailbox(main, im.scratch)
	defer box.close()
	enter := func(dir string) {
		own, err := w.Root.open(dir, unix.O_PATH)
		box.pass(own, err, func(theirs uint64) { main.call(unix.SYS_FCHDIR, theirs) })
	}
	enter("/")
	main.write(im.scratch, []byte(".\x00"))
	main.call(unix.SYS_CHROOT, im.scratch)
	enter(im.dir)
	if os.Geteuid() != 0 {
		main.write(im.scratch, [4]uint64{unix.LINUX_CAPABILITY_VERSION_3}) // the header, and empty sets
		main.call(unix.SYS_CAPSET, im.scratch, im.scratch+8)
	}
	made := copies{World: w, ends: map[string]int{}}
	defer made.close()
	for _, f := range im.files {
		own, err := made.open(f)
		box.pass(own, err, func(theirs uint64) { main.call(unix.SYS_DUP3, theirs, f.number, uint64(f.flags&unix.O_CLOEXEC)) })
	}
	for _, f := range im.files {
		for _, watched := range f.watches {
			main.write(im.scratch, watched.event)
			main.call(unix.SYS_EPOLL_CTL, f.number, unix.EPOLL_CTL_ADD, watched.number, im.scratch)
		}
	}
	if main.err != nil {
		return fmt.Errorf("move a fork into its sandbox: %w", main.err)
	}
	return nil
}

// mailbox sends descriptors to a puppet. Without root, a process may not take them from its tracer.
type mailbox struct {
	*puppet
	scratch uint64
	own     int    // the tracer's end
	theirs  uint64 // the puppet's end
}

func openMailbox(p *puppet, scratch uint64) mailbox {
	p.call(unix.SYS_SOCKETPAIR, unix.AF_UNIX, unix.SOCK_DGRAM, 0, scratch)
	ends := p.word(scratch)
	own, err := CopyDescriptor(p.thread, int(ends>>32))
	p.err = cmp.Or(p.err, err)
	p.call(unix.SYS_CLOSE, ends>>32)
	return mailbox{p, scratch, own, uint64(uint32(ends))}
}

// pass takes a new descriptor and closes it. The puppet has a copy of it during use.
func (m mailbox) pass(own int, err error, use func(theirs uint64)) {
	m.err = cmp.Or(m.err, err)
	if err != nil {
		return
	}
	defer unix.Close(own)
	m.err = cmp.Or(m.err, unix.Sendmsg(m.own, nil, unix.UnixRights(own), nil, unix.MSG_DONTWAIT))
	control := m.scratch + unix.SizeofMsghdr
	m.write(m.scratch, [7]uint64{4: control, 5: uint64(unix.CmsgSpace(4))}) // a struct msghdr
	m.call(unix.SYS_RECVMSG, m.theirs, m.scratch, unix.MSG_DONTWAIT)
	theirs := uint64(uint32(m.word(control + unix.SizeofCmsghdr)))
	use(theirs)
	m.call(unix.SYS_CLOSE, theirs)
}

func (m mailbox) close() {
	m.call(unix.SYS_CLOSE, m.theirs)
	_ = unix.Close(m.own) // nothing is left to write
}
