//go:build linux && amd64

package tracer

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/confine"
)

// forkLab starts a program in a folder of its own. Its first contact is to be a write to the file contact.
type forkLab struct {
	*testing.T
	*Images
	command []string
	rules   *confine.Rules
}

func newForkLab(t *testing.T, command ...string) forkLab {
	if _, err := exec.LookPath(command[0]); err != nil {
		t.Skipf("%s is not installed", command[0])
	}
	dir, err := filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	t.Chdir(dir)
	root, err := os.Open("/")
	check(t, err)
	always := func(string) bool { return true }
	rules := &confine.Rules{View: confine.View{Root: fmt.Sprint("/proc/self/fd/", root.Fd()), Dir: dir}, MayWrite: always, MaySend: always}
	isLog := func(path string) bool { return strings.HasSuffix(path, ".log") }
	images := NewImages(ImageRules{Patience: 2 * time.Minute, IsLog: isLog})
	t.Cleanup(func() {
		images.Close()
		root.Close()
	})
	return forkLab{t, images, command, rules}
}

func forksOfPython(t *testing.T, program string) forkLab {
	interpreter, err := exec.CommandContext(t.Context(), "python3", "-c", "import sys; print(sys.executable, end='')").Output()
	if err != nil {
		t.Skip("python3 is not installed")
	}
	return newForkLab(t, string(interpreter), "-I", "-u", "-c", program)
}

// fork runs a fork to its end, on a clock that is later than Lead says, and returns its output.
func (f forkLab) fork(ctx context.Context, age Age, later time.Duration) (string, error) {
	r, w, err := os.Pipe()
	check(f, err)
	defer r.Close()
	clock := new(Clock)
	clock.Skip(f.Lead(f.Context()) + later)
	p, err := f.Start(ctx, Options{
		Command: f.command, Env: []string{"PATH=" + os.Getenv("PATH")}, Output: w, Rules: f.rules, Clock: clock,
		Route: func(Destination) Route { return Route{Refuse: true} }, Answered: func(Change) {},
	}, age)
	if w.Close(); err != nil {
		return "", err
	}
	defer time.AfterFunc(2*time.Minute, p.Kill).Stop()
	printed, err := io.ReadAll(r)
	<-p.Done()
	if code, signal := p.Exit(); code != 0 || signal != 0 {
		f.Errorf("the fork has ended with %d, %v:\n%s", code, signal, printed)
	}
	return strings.TrimSpace(string(printed)), err
}

func (f forkLab) expect(age Age, later time.Duration, want string) {
	f.Helper()
	if got, err := f.fork(f.Context(), age, later); err != nil || got != want {
		f.Errorf("the fork has printed %q, %v; want %q", got, err, want)
	}
}

func (f forkLab) expectRefusal(age Age, later time.Duration, why string) {
	f.Helper()
	if got, err := f.fork(f.Context(), age, later); err == nil || !strings.Contains(err.Error(), why) {
		f.Errorf("got %q, %v; want a refusal with %q", got, err, why)
	}
}

const contact = "\nopen('contact', 'w').close()\n"

func TestForkHasItsOwnThreadsAndFiles(t *testing.T) {
	f := forksOfPython(t, `import os, select, socket, threading
data, (r, w), (a, b), count = open('data', 'rb', 0), os.pipe(), socket.socketpair(), os.eventfd(5)
tcp = socket.socket()
tcp.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 77)
poll = select.epoll()
poll.register(a)
data.read(2), os.write(w, b'old ')
thread = threading.Thread(target=lambda: print(poll.poll() and a.recv(9).decode(), end=' '))
thread.start()
log = open('a.log', 'a', 1)
print('before', end=' ')`+contact+`b.send(b'woken'), thread.join(), os.write(w, b'new'), log.write('x\n')
print(data.read().decode(), os.read(r, 9).decode(), os.eventfd_read(count), tcp.getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE))`)
	check(t, os.WriteFile("data", []byte("1234"), 0o666))
	for range 3 {
		f.expect(Stale, 0, "before woken 34 old new 5 77")
	}
	if log, _ := os.ReadFile("a.log"); string(log) != "x\nx\nx\n" || len(f.all) != 1 {
		t.Errorf("%d images have left the log %q, want one image and a line of each fork", len(f.all), log)
	}
}

func TestForkHasTheTimersOfItsImage(t *testing.T) {
	forksOfPython(t, `import ctypes, signal
libc, gone, timer = ctypes.CDLL('librt.so.1'), ctypes.c_void_p(), ctypes.c_void_p()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
libc.timer_create(1, None, ctypes.byref(gone)), libc.timer_create(1, None, ctypes.byref(timer)), libc.timer_delete(gone)`+contact+
		`print(libc.timer_settime(timer, 0, (ctypes.c_long * 4)(0, 0, 0, 1), None) or signal.sigwait([signal.SIGALRM]).name)`,
	).expect(Stale, 0, "SIGALRM")
}

func TestForkKeepsItsProcessID(t *testing.T) {
	forksOfPython(t, `import os, signal, subprocess, threading
pid, ended = os.getpid(), threading.Event()
signal.signal(signal.SIGUSR1, lambda *_: print('signalled'))
thread = threading.Thread(target=ended.wait)
thread.start()`+contact+`os.kill(pid, signal.SIGUSR1), signal.pthread_kill(thread.ident, 0), ended.set(), thread.join()
print(os.getpid() == pid == threading.get_native_id(), subprocess.check_output(['sh', '-c', 'echo $PPID']) == b'%d\n' % pid)`,
	).expect(Stale, 0, "signalled\nTrue True")
}

func TestForkMissesThePauseOfItsImage(t *testing.T) {
	f := forksOfPython(t, `import time
wall, monotonic = time.time(), time.monotonic()`+contact+`print(int(time.time() - wall) // 60, int(time.monotonic() - monotonic) // 60)`)
	f.expect(Stale, 0, "0 0")
	f.expect(Stale, time.Hour, "60 0")
}

func TestFreshForkGoesOnAtTheTimeOfItsImage(t *testing.T) {
	f := forksOfPython(t, "import time\nbegan = time.time()"+contact+"print(0 < time.time() - began < 30)")
	f.expect(Fresh, 0, "True")
	fresh := f.current[Fresh]
	fresh.at, fresh.lead = fresh.at.Add(-time.Minute), fresh.lead+time.Minute // the same moment, a minute ago
	f.expect(Fresh, time.Minute, "True")
	f.expectRefusal(Fresh, 2*time.Minute, "not at the time of the image")
	f.expectRefusal(Fresh, 0, "not at the time of the image")
	if f.expect(Fresh, time.Hour, "True"); len(f.all) != 2 {
		t.Errorf("there were %d images, want a new one for the later time", len(f.all))
	}
}

func TestFreshAndStaleForksHaveOtherSeeds(t *testing.T) {
	f := forksOfPython(t, "import random"+contact+"print(random.random())")
	fresh, err := f.fork(t.Context(), Fresh, 0)
	check(t, err)
	if stale, err := f.fork(t.Context(), Stale, 0); err != nil || stale == fresh {
		t.Errorf("the fresh fork has drawn %s, and the stale one %s, %v", fresh, stale, err)
	}
}

func TestNoForkAfterAnInputHasChanged(t *testing.T) {
	write := func(path string) func() error {
		return func() error { return os.WriteFile(path, []byte("other"), 0o666) }
	}
	for name, c := range map[string]struct {
		look   string
		change func() error
	}{
		"content": {"open('in/a').read()", write("in/a")},
		"absence": {"os.path.exists('in/b')", write("in/b")},
		"listing": {"os.listdir('in')", write("in/b")},
		"removal": {"os.stat('in/a')", func() error { return os.Remove("in/a") }},
		"link":    {"open('link').read()", write("in/a")},
		"own log": {"open('in/a.log', 'a'), open('in/a.log').read()", write("in/a.log")},
	} {
		t.Run(name, func(t *testing.T) {
			f := forksOfPython(t, "import os\n"+c.look+contact)
			check(t, os.Mkdir("in", 0o777))
			for _, path := range []string{"in/a", "in/a.log"} {
				check(t, os.WriteFile(path, []byte("first"), 0o666))
			}
			check(t, os.Symlink("in/a", "link"))
			f.expect(Fresh, 0, "")
			check(t, c.change())
			f.expectRefusal(Fresh, 0, "has changed since the image has read it")
		})
	}
}

func TestNextImageEndsBeforeAChangedInput(t *testing.T) {
	f := forksOfPython(t, "text = open('in').read()"+contact+"print(text)")
	for _, text := range []string{"a", "bb", "ccc"} {
		check(t, os.WriteFile("in", []byte(text), 0o666))
		f.expect(Stale, 0, text)
	}
	if len(f.all) != 2 {
		t.Errorf("there were %d images, want 2", len(f.all))
	}
}

func TestNoImageOfAnUnusualStart(t *testing.T) {
	for why, program := range map[string]string{
		"several processes":              "import subprocess\nchild = subprocess.Popen(['cat'], stdin=subprocess.PIPE)" + contact,
		"shared memory":                  "import mmap\nshared = mmap.mmap(-1, 4096)" + contact,
		"mqlab cannot copy that":         "import socket\ns = socket.socket()\ns.bind(('127.0.0.1', 0))" + contact,
		"ended before its first contact": "",
	} {
		t.Run(why, func(t *testing.T) { forksOfPython(t, program).expectRefusal(Stale, 0, why) })
	}
	t.Run("quick", func(t *testing.T) {
		f := forksOfPython(t, contact)
		f.Saving = time.Minute
		f.expectRefusal(Stale, 0, "would not pay")
	})
	t.Run("without a contact", func(t *testing.T) {
		f := forksOfPython(t, "import signal\nsignal.pause()")
		f.Patience = time.Millisecond
		f.expectRefusal(Stale, 0, "no contact within 1ms")
	})
}

func TestAnInterruptedImageIsTakenAgain(t *testing.T) {
	f := forksOfPython(t, "import os, time\nwhile not os.path.exists('go'): time.sleep(0.01)"+contact)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := f.fork(ctx, Stale, 0); err == nil {
		t.Fatal("there is a fork of a start without a contact")
	}
	check(t, os.WriteFile("go", nil, 0o666))
	f.expect(Stale, 0, "")
}

func TestNoForkOfAKilledImage(t *testing.T) {
	f := forksOfPython(t, "import threading\nthreading.Thread(target=threading.Event().wait, daemon=True).start()"+contact)
	f.expect(Stale, 0, "")
	f.current[Stale].process.Kill()
	f.expectRefusal(Stale, 0, "could not be forked")
}

// Each runtime has threads of its own, which must go on collecting garbage and doing the work of a pool.
func TestForksOfRuntimes(t *testing.T) {
	short.Skip(t)
	java := filepath.Join(t.TempDir(), "Main.java")
	check(t, os.WriteFile(java, []byte(`class Main { public static void main(String[] a) throws Exception {
		var pool = java.util.concurrent.Executors.newFixedThreadPool(2);
		pool.submit(() -> {}).get();
		new java.io.FileOutputStream("contact").close();
		System.gc();
		System.out.println(pool.submit(() -> "done").get());
		pool.shutdown(); } }`), 0o666))
	for _, command := range [][]string{
		{"java", java},
		{"node", "--expose-gc", "-e", `const fs = require('fs');
			fs.stat('.', () => { fs.writeFileSync('contact', ''); gc(); fs.stat('.', () => setTimeout(console.log, 1, 'done')); });`},
		{"ruby", "-e", `q = Queue.new; t = Thread.new { puts q.pop }; File.write('contact', ''); GC.start; q << 'done'; t.join`},
	} {
		t.Run(command[0], func(t *testing.T) {
			f := newForkLab(t, command...)
			f.Saving = 5 * time.Millisecond // rules out an image from before the runtime
			f.expect(Stale, 0, "done")
			f.expect(Stale, time.Hour, "done")
		})
	}
}
