package image

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// Image is a process that never runs again.
type Image struct {
	group   *group
	caller  unix.PtraceRegs // of the thread that was about to make a call
	scratch uint64          // a page of memory, followed by the room of each thread
	dir     string
	threads []thread // the main thread comes first
	files   []file
	timers  []timer
}

// Process is a process that leads its group, and is about to be frozen.
type Process struct {
	PID    int
	Caller int // a thread that has stopped as it enters a call
	// Returned is called with the registers of each other thread whose call has just come to its end.
	Returned func(thread int, regs *unix.PtraceRegs)
	Sockets  Sockets
	Output   string // the name of the pipe for which each copy gets its own World.Output
}

// Freeze stops all threads of a process. The caller must kill the process group in the end, also after an error.
func Freeze(p Process) (*Image, error) {
	im := &Image{group: newGroup(p.PID)}
	err := im.stopThreads(p)
	if err == nil {
		err = im.saveThreads()
	}
	if err == nil {
		err = requirePrivateMemory(p.PID)
	}
	if err == nil {
		im.timers, err = describeTimers(im.puppet(im.group, p.PID), im.scratch)
	}
	if err == nil {
		im.files, err = describeFiles(p)
	}
	if err == nil {
		im.dir, err = os.Readlink(fmt.Sprintf("/proc/%d/cwd", p.PID))
	}
	return im, err
}

// stopThreads goes on until no thread has started another.
func (im *Image) stopThreads(p Process) error {
	err := unix.PtraceGetRegs(p.Caller, &im.caller)
	if err == nil {
		im.caller, err = im.group.leaveOut(p.Caller, im.caller)
	}
	im.threads = []thread{{id: p.Caller, regs: im.caller}}
	for seen, known := map[int]bool{p.Caller: true}, 0; err == nil && known < len(seen); {
		known = len(seen)
		var tasks []int
		tasks, err = numbersIn(fmt.Sprintf("/proc/%d/task", p.PID))
		for _, id := range slices.DeleteFunc(tasks, func(id int) bool { return seen[id] }) {
			regs, failure := im.group.stop(id, func(regs *unix.PtraceRegs) { p.Returned(id, regs) })
			if seen[id] = true; errors.Is(failure, errEnded) && id != p.PID {
				continue
			}
			im.threads, err = append(im.threads, thread{id: id, regs: regs}), cmp.Or(err, failure)
		}
	}
	if main := slices.IndexFunc(im.threads, func(t thread) bool { return t.id == p.PID }); main > 0 {
		im.threads[0], im.threads[main] = im.threads[main], im.threads[0]
	}
	return err
}

func numbersIn(dir string) (numbers []int, _ error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		n, _ := strconv.Atoi(e.Name()) // the kernel lists only numbers there
		numbers = append(numbers, n)
	}
	return numbers, err
}

func (im *Image) saveThreads() error {
	const page = 4 << 10
	main := im.puppet(im.group, im.group.id)
	size := page + roomOfThread*uint64(len(im.threads))
	im.scratch = main.call(unix.SYS_MMAP, 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	children := main.try(unix.SYS_WAITID, unix.P_ALL, 0, im.scratch, unix.WEXITED|unix.WNOHANG|unix.WNOWAIT)
	if main.err != nil || children != -int64(unix.ECHILD) {
		return cmp.Or(main.err, errors.New("it has a child process"))
	}
	for i := range im.threads {
		t := &im.threads[i]
		if err := t.save(im.puppet(im.group, t.id), im.scratch+page+roomOfThread*uint64(i)); err != nil {
			return fmt.Errorf("read a thread: %w", err)
		}
	}
	return nil
}

func (im *Image) puppet(g *group, thread int) *puppet {
	return &puppet{group: g, thread: thread, regs: im.caller}
}

var sharedMemory = regexp.MustCompile(`(?m)^\S+ .w.s \S+ \S+ \S+ *(.*)$`)

// requirePrivateMemory returns an error if the copies of a process could write to each other's memory.
func requirePrivateMemory(pid int) error {
	all, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	for _, m := range sharedMemory.FindAllStringSubmatch(string(all), -1) {
		if !Incidental(m[1]) {
			return fmt.Errorf("it has shared memory, %s", m[1])
		}
	}
	return err
}

// Spawn returns a process for Revive, which nothing traces and which only sleeps. Like the image, it is a child of the
// calling thread. That thread must not wait for its children while the copy lives.
func (im *Image) Spawn() (pid int, _ error) {
	main := im.puppet(im.group, im.group.id)
	pid = int(main.call(unix.SYS_CLONE, unix.CLONE_PARENT|uint64(unix.SIGCHLD)))
	if main.err != nil {
		return 0, fmt.Errorf("the image could not be forked: %w", main.err)
	}
	child := im.puppet(im.group, pid)
	_, child.err = im.group.awaitStop(pid)
	child.call(unix.SYS_PRCTL, unix.PR_SET_PDEATHSIG, uint64(unix.SIGKILL)) // no tracer takes it along for a moment
	child.load(request{unix.SYS_PAUSE})
	if err := cmp.Or(child.err, unix.Setpgid(pid, pid), unix.PtraceDetach(pid)); err != nil {
		_ = unix.Kill(pid, unix.SIGKILL) // fails if it has ended
		return 0, fmt.Errorf("a fork could not leave its image: %w", err)
	}
	return pid, nil
}
