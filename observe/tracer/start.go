//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/tracer/internal/entry"
)

// Check returns an error if programs cannot be traced here.
func Check() error {
	p, err := launch("/proc/self/exe", Options{Command: []string{entry.Name}}) // exits at once
	if err == nil {
		<-p.Done()
	}
	return err
}

// Start runs a program. It returns when the program's executable is loaded.
func Start(o Options) (*Process, error) {
	lookPath := exec.LookPath
	if o.Rules != nil {
		lookPath = o.Rules.LookPath
	}
	path, err := lookPath(o.Command[0])
	if err != nil {
		return nil, err
	}
	o.Clock = o.Clock.forNewProgram()
	return launch(path, o)
}

func launch(path string, o Options) (*Process, error) {
	l := newLoop(o)
	started := make(chan error)
	onOwnThread(func() {
		err := l.start(path)
		started <- err
		if err == nil {
			l.run()
		}
	})
	if err := <-started; err != nil {
		l.names.close()
		return nil, err
	}
	if err := l.entered(path); err != nil {
		<-l.done
		return nil, err
	}
	return l.Process, nil
}

// onOwnThread runs f on a thread without children, because f waits for every child of its
// thread. The search avoids the first thread of the process, which inherits the children of
// threads that end.
func onOwnThread(f func()) {
	found := make(chan struct{})
	go search(found, f)
	<-found
}

func search(found chan struct{}, f func()) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if unix.Gettid() == os.Getpid() || hasChildren() {
		go search(found, f)
		<-found // this thread stays busy, so that the search goes on elsewhere
		return
	}
	close(found)
	f()
}

func hasChildren() bool {
	const options = unix.WEXITED | unix.WSTOPPED | unix.WCONTINUED | unix.WNOWAIT | unix.WNOHANG | unix.WALL | unix.WNOTHREAD
	return !errors.Is(unix.Waitid(unix.P_ALL, 0, nil, options, nil), unix.ECHILD)
}

// start creates the child process and attaches the tracer to the thread that will execute
// the command.
func (l *loop) start(path string) error {
	here, there, err := pair()
	if err != nil {
		return err
	}
	defer there.Close()
	l.child = here
	null, err := os.OpenFile(os.DevNull, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer null.Close()
	out := cmp.Or(l.options.Output, null)
	attributes := &os.ProcAttr{Env: l.options.Env, Files: []*os.File{null, out, cmp.Or(l.options.Errors, out), there}, Sys: &syscall.SysProcAttr{Setpgid: true}}
	if l.options.recording != nil && os.Geteuid() != 0 { // each fork changes its root, and then drops the capability
		attributes.Sys.AmbientCaps = []uintptr{unix.CAP_SYS_CHROOT}
	}
	child, err := os.StartProcess("/proc/self/exe", append([]string{entry.Name, path}, l.options.Command...), enterView(attributes, l.options.view()))
	if err != nil {
		here.Close()
		return err
	}
	there.Close() // so that the end of the child ends the connection
	l.pid = child.Pid
	if err := l.attach(); err != nil {
		here.Close()
		_ = child.Kill()
		_, _ = child.Wait()
		return err
	}
	return child.Release()
}

func pair() (here, there *os.File, err error) {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	return os.NewFile(uintptr(fds[0]), "here"), os.NewFile(uintptr(fds[1]), "there"), nil
}

const follow = unix.PTRACE_O_TRACESECCOMP | unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_TRACEEXEC |
	unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEFORK | unix.PTRACE_O_TRACEVFORK | unix.PTRACE_O_EXITKILL

func (l *loop) attach() error {
	var thread int
	if _, err := fmt.Fscanln(l.child, &thread); err != nil {
		return errors.New("attach to the child process: it ended too early")
	}
	if err := ptrace(unix.PTRACE_SEIZE, thread, follow); err != nil {
		return errors.New(refusal(err))
	}
	l.threads[thread] = l.pid
	return entry.Admit(l.child, roleIn(l.options.view()), filter(l.options))
}

func ptrace(request, thread int, data uintptr) error {
	if _, _, e := unix.Syscall6(unix.SYS_PTRACE, uintptr(request), uintptr(thread), 0, data, 0, 0); e != 0 {
		return e
	}
	return nil
}

// refusal explains why the kernel does not let a process trace its child.
func refusal(err error) string {
	scope, _ := os.ReadFile("/proc/sys/kernel/yama/ptrace_scope")
	switch strings.TrimSpace(string(scope)) {
	case "3":
		return "this system forbids ptrace (kernel.yama.ptrace_scope is 3)"
	case "2":
		return "only root may use ptrace (kernel.yama.ptrace_scope is 2)"
	}
	return fmt.Sprintf("a sandbox or container forbids ptrace (%v)", err)
}

// entered waits until the child has executed the command.
func (l *loop) entered(path string) error {
	defer l.child.Close()
	failure, err := io.ReadAll(l.child) // exec closes the connection
	if err != nil {
		return err
	}
	if len(failure) == 0 {
		<-l.loaded
		return l.loadError
	}
	var step string
	var number syscall.Errno
	if _, err := fmt.Sscan(string(failure), &step, &number); err != nil {
		return err
	}
	switch step {
	case "filter":
		return fmt.Errorf("the kernel accepts no seccomp filter (%w)", number)
	case "role":
		return fmt.Errorf("give %s its root folder and its user: %w", path, number)
	}
	return execError(path, number)
}
