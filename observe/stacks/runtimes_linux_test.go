package stacks

import (
	"bytes"
	"cmp"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
)

var tag = regexp.MustCompile(`@[a-z]+`)

func TestRuntimes(t *testing.T) {
	short.Skip(t)
	for name, c := range map[string]struct {
		source, command string
		code            []string
		blind           bool // the program must run, and get no lines
	}{
		"go":                   {source: "golang/main.go", command: "go"},
		"go trimmed":           {source: "golang/main.go", command: "go -trimpath -buildmode=pie"},
		"jvm":                  {source: "Shop.java", command: "java -XX:TieredStopAtLevel=1 testdata/Shop.java"},
		"jvm without attach":   {source: "Shop.java", command: "java -XX:+DisableAttachMechanism testdata/Shop.java", blind: true},
		"python":               {source: "shop.py", command: "python3 -I testdata/shop.py"},
		"python installed":     {source: "site-packages/shop/installed.py", command: "python3 testdata/site-packages/shop/installed.py", blind: true},
		"python named":         {source: "site-packages/shop/installed.py", command: "python3 testdata/site-packages/shop/installed.py", code: []string{"shop"}},
		"ruby":                 {source: "shop.rb", command: "ruby testdata/shop.rb"},
		"node":                 {source: "shop.cjs", command: "node testdata/shop.cjs"},
		"node with source map": {source: "typed.ts", command: "node testdata/typed.cjs"},
		"node without hook":    {source: "shop.cjs", command: "env NODE_OPTIONS= node testdata/shop.cjs", blind: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command := strings.Fields(c.command)
			if command[0] == "go" {
				command = []string{build(t, command[1:])}
			}
			want := map[string]string{}
			text, err := os.ReadFile("testdata/" + c.source)
			check(t, err)
			for i, line := range strings.Split(string(text), "\n") {
				if name := tag.FindString(line); name != "" && c.blind {
					want[name] = ""
				} else if name != "" {
					want[name] = fmt.Sprintf("%s:%d", filepath.Base(c.source), i+1)
				}
			}
			if diff := gocmp.Diff(want, linesOf(t, command, c.code, 1)); diff != "" {
				t.Errorf("the lines differ (-want +got):\n%s", diff)
			}
		})
	}
}

func TestACoroutineKeepsItsCaller(t *testing.T) {
	short.Skip(t)
	lines := linesOf(t, []string{"node", "testdata/coroutine.cjs"}, nil, 8)
	if !strings.Contains(lines["@first"], "coroutine.cjs:22") || !strings.Contains(lines["@second"], "coroutine.cjs:23") {
		t.Errorf("the stacks are %q", lines)
	}
}

func TestUnknownVersionOfGoIsNamed(t *testing.T) {
	short.Skip(t)
	program, err := os.ReadFile(build(t, nil))
	check(t, err)
	file := filepath.Join(t.TempDir(), "shop")
	check(t, os.WriteFile(file, regexp.MustCompile(`go1\.\d\d`).ReplaceAll(program, []byte("go1.99")), 0o700))
	reader := NewReader(nil, nil)
	defer reader.Close()
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0") // keeps the program waiting
	check(t, err)
	t.Cleanup(func() { _ = silent.Close() })
	cmd := exec.CommandContext(t.Context(), file, fmt.Sprint(silent.Addr().(*net.TCPAddr).Port))
	check(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() })
	reader.subjectOf(cmd.Process.Pid)
	if why := reader.Obstacle(); !strings.Contains(why, "go1.99") {
		t.Errorf("the obstacle is %q", why)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// build returns the stripped Go program. scripts/arm64.sh brings it along, because its machine has no compiler.
func build(t *testing.T, flags []string) string {
	t.Helper()
	const brought = "testdata/golang/golang"
	if _, err := os.Stat(brought); err == nil {
		return brought
	}
	file := filepath.Join(t.TempDir(), "shop")
	args := append(append([]string{"build", "-ldflags=-s -w", "-o", file}, flags...), "./testdata/golang")
	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return file
}

// linesOf runs a program, and returns the innermost lines for each tag that it writes.
func linesOf(t *testing.T, command, code []string, depth int) map[string]string {
	t.Helper()
	reader := NewReader(code, func() Phase { return Working })
	defer reader.Close()
	var mu sync.Mutex
	latest, lines := map[int][]moment.Frame{}, map[string]string{}
	p, err := tracer.Start(tracer.Options{
		Command: append(command, serve(t), filepath.Join(t.TempDir(), "out")),
		Env:     append(reader.Variables(os.Getenv), "PATH="+os.Getenv("PATH")),
		Route:   func(tracer.Destination) tracer.Route { return tracer.Route{} },
		Greet:   func(tracer.Destination, []byte) bool { return true },
		Writing: func(w tracer.Write) func() {
			frames := reader.Locate(t.Context(), w)
			mu.Lock()
			defer mu.Unlock()
			latest[w.Thread] = frames
			return nil
		},
		Change: func(c tracer.Change) {
			mu.Lock()
			defer mu.Unlock()
			if name, frames := string(tag.Find(c.Data)), latest[c.Thread]; name != "" && !strings.Contains(c.Target, ".pyc") {
				var places []string
				for _, f := range frames[:min(len(frames), depth)] {
					places = append(places, filepath.Base(f.String()))
				}
				lines[name] += strings.Join(places, " ") // a repeated write would show
			}
		},
	})
	check(t, err)
	<-p.Done()
	if code, signal := p.Exit(); cmp.Or(code, int(signal)) != 0 {
		t.Errorf("the program has ended with the code %d and the signal %d", code, signal)
	}
	return lines
}

// serve returns the port of a server that reads everything, and answers HTTP requests.
func serve(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	var all sync.WaitGroup
	t.Cleanup(func() {
		check(t, listener.Close())
		all.Wait()
	})
	all.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			all.Go(func() { answer(conn) })
		}
	})
	return fmt.Sprint(listener.Addr().(*net.TCPAddr).Port)
}

func answer(conn net.Conn) {
	b := make([]byte, 4096)
	for n, err := conn.Read(b); err == nil; n, err = conn.Read(b) {
		if bytes.HasPrefix(b[:n], []byte("GET ")) {
			_, _ = conn.Write([]byte("HTTP/1.1 204 No Content\r\n\r\n"))
		}
	}
	_ = conn.Close()
}
