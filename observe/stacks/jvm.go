package stacks

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/tracer"
)

// jvm asks HotSpot for thread dumps, as jcmd does. The stopped thread is in native code, so a dump does not wait for it.
type jvm struct {
	*process
	socket string
	once   sync.Once
	app    *javaApp // nil if the JVM does not answer
	wakers sync.Map // the stack that has last written to each eventfd
}

// answerTimeout bounds each wait for the JVM. With attach disabled, it never answers.
const answerTimeout = 10 * time.Second

func openJVM(p *process) runtime {
	if !strings.Contains(p.text("maps"), "/libjvm.so") {
		return nil
	}
	p.litter = fmt.Sprintf("/tmp/.java_pid%d", p.pid)
	return &jvm{process: p, socket: p.path("root" + p.litter)}
}

// command returns the answer to a diagnostic command, or "".
func (j *jvm) command(ctx context.Context, line string) string {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "unix", j.socket)
	if err != nil {
		return ""
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	_, _ = fmt.Fprintf(conn, "1\x00jcmd\x00%s\x00\x00\x00", line) // the read then fails too
	answer, err := io.ReadAll(conn)
	if err != nil {
		return ""
	}
	return string(answer)
}

var caughtSignals = lazy.Regexp(`SigCgt:\s*(\w+)`)

// attachable reports whether the JVM handles SIGQUIT, which would end it early in its start or with -Xrs.
func (j *jvm) attachable() bool {
	caught, _ := strconv.ParseUint(group(caughtSignals(), j.text("status")), 16, 64) // 0 if the process has ended
	return caught&(1<<(syscall.SIGQUIT-1)) != 0
}

// attach makes the JVM open its socket, and returns its command line or "".
func (j *jvm) attach(ctx context.Context) string {
	const question = "VM.command_line"
	if answer := j.command(ctx, question); answer != "" {
		return answer
	}
	request := j.path(fmt.Sprintf("root/tmp/.attach_pid%d", j.pid))
	f, err := os.OpenFile(request, os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return ""
	}
	defer os.Remove(request) //nolint:errcheck // an empty file
	if f.Close() != nil || syscall.Kill(j.pid, syscall.SIGQUIT) != nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-time.After(handover):
			if answer := j.command(ctx, question); answer != "" {
				return answer
			}
		}
	}
}

func (j *jvm) dump(ctx context.Context, thread int) snapshot {
	servers := []string{"Attach Listener\n", "Signal Dispatch\n", "VM Thread\n"} // these threads answer the commands
	if slices.Contains(servers, j.text(fmt.Sprintf("task/%d/comm", thread))) || !j.attachable() {
		return snapshot{}
	}
	j.once.Do(func() { j.app = javaAppOf(j.attach(ctx), j.absolute) })
	if j.app == nil {
		return snapshot{}
	}
	text := j.command(ctx, "Thread.print")
	s, carried := j.app.threads(text, thread)
	if !s.own.hasUser() && (carried != "" || strings.Contains(text, "VirtualThread-")) {
		s = j.app.withVirtual(s, j.virtualThreads(ctx), carried)
	}
	return s
}

// virtualThreads returns the only kind of dump that has them all.
func (j *jvm) virtualThreads(ctx context.Context) string {
	dir, remove, err := tempdir.New()
	if err != nil {
		return ""
	}
	defer remove() //nolint:errcheck // a temporary folder
	j.command(ctx, fmt.Sprintf("Thread.dump_to_file %q", dir+"/threads.log"))
	text, _ := os.ReadFile(j.path("root") + dir + "/threads.log") // missing if the JVM has refused
	return string(text)
}

// hear notes the line that wakes an I/O thread, as the callers of Netty and of Kafka's producer do.
func (j *jvm) hear(ctx context.Context, w tracer.Write, _ Phase) {
	if w.Kind != tracer.Wakeup {
		return
	}
	waker := j.dump(ctx, w.Thread).own.named(j.code)
	if waker.hasUser() { // a later wakeup, such as that of a flush, finds the write handed over already
		j.wakers.LoadOrStore(strconv.Itoa(w.Descriptor), waker)
	}
}

func (j *jvm) read(ctx context.Context, w tracer.Write) snapshot {
	if strings.Contains(w.Target, "/hsperfdata_") { // the JVM itself is starting or ending
		return snapshot{}
	}
	s := j.dump(ctx, w.Thread)
	for _, descriptor := range j.watchedWith(strconv.Itoa(w.Descriptor)) {
		if waker, found := j.wakers.LoadAndDelete(descriptor); found {
			s.cause, _ = waker.(stack)
		}
	}
	return s
}

var watched = lazy.Regexp(`tfd: +(\d+)`)

// watchedWith returns all descriptors of the epoll instance that watches a socket.
func (j *jvm) watchedWith(socket string) []string {
	entries, _ := os.ReadDir(j.path("fdinfo")) // none if the process has ended
	for _, entry := range entries {
		var all []string
		for _, m := range watched().FindAllStringSubmatch(j.text("fdinfo/"+entry.Name()), -1) {
			all = append(all, m[1])
		}
		if slices.Contains(all, socket) {
			return all
		}
	}
	return nil
}
