package runner

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// partRole makes the test binary act as a role.
const partRole = "role"

// envScript names the file of the script.
const envScript = "MQLAB_LABS_TEST_SCRIPT"

// script lists the commands of each fake role, by step.
type script struct {
	World string              `json:"world"` // the folder shared by the fake roles and the fake broker
	Acts  map[string][]string `json:"acts"`
	IDs   map[string]string   `json:"ids"` // of the fixtures
}

// actor is a fake role. The actor uses the real gate protocol and log format, and follows a
// script.
type actor struct {
	step, role string
	world      string
	ids        map[string]string
	gate       *gate.Client
	mu         sync.Mutex // keeps lines whole
	under      sync.WaitGroup
}

// act is the main function of a fake role.
func act(args []string) int {
	flags := map[string]string{}
	for i := 2; i+1 < len(args); i += 2 {
		flags[args[i]] = args[i+1]
	}
	b, err := os.ReadFile(os.Getenv(envScript))
	var s script
	if err == nil {
		err = json.Unmarshal(b, &s)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 64
	}
	a := &actor{step: flags["--step"], role: args[1], world: s.World, ids: s.IDs, gate: &gate.Client{}}
	a.tell("spawned-"+a.step, os.Getpid())
	acts := s.Acts[a.step]
	if len(acts) == 0 || acts[0] != "stranger" {
		if a.gate, err = gate.Dial(context.Background(), a.step, func(error) { os.Exit(gate.ExitGateLost) }); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	a.tell("pid-"+a.step, os.Getpid())
	for _, line := range acts {
		if code := a.do(strings.Fields(line)); code >= 0 {
			return code
		}
	}
	return 0
}

// do runs a script command. A non-negative result is the exit code.
func (a *actor) do(w []string) int {
	switch w[0] {
	case "stranger":
	case "log": // log WORD [FIXTURE]
		a.log(w[1], w[2:]...)
	case "reach": // reach CHECKPOINT FIXTURE
		a.reach(w[1], w[2])
	case "meanwhile": // meanwhile reach CHECKPOINT FIXTURE
		a.under.Go(func() { a.reach(w[2], w[3]) })
	case "join":
		a.under.Wait()
	case "finish": // wait for the finish request, then exit normally
		<-a.gate.Finishing()
		a.tell("finished-"+a.step, int(time.Now().UnixNano()))
		a.log("done")
	case "left": // left N: set the number of queued messages
		n, err := strconv.Atoi(w[1])
		if err != nil {
			return 64
		}
		a.tell("left", n)
	case "await": // await FILE: wait until another role or the test writes FILE
		for !exists(filepath.Join(a.world, w[1])) {
			time.Sleep(time.Millisecond)
		}
	case "require": // require FILE: fail unless FILE exists
		if !exists(filepath.Join(a.world, w[1])) {
			return 1
		}
	case "tell":
		a.tell(w[1], 1)
	case "trap": // exit normally on SIGTERM
		c := make(chan os.Signal, 1)
		signal.Notify(c, syscall.SIGTERM)
		go func() { <-c; a.log("stopping"); a.tell("trapped-"+a.step, 1) }()
	case "deaf":
		signal.Ignore(syscall.SIGTERM, syscall.SIGQUIT)
	case "hang":
		time.Sleep(time.Hour)
	case "raise":
		n, _ := strconv.Atoi(w[1])
		syscall.Kill(os.Getpid(), syscall.Signal(n)) //nolint:errcheck // a failure shows in the exit code
		time.Sleep(time.Hour)
	case "exit":
		n, _ := strconv.Atoi(w[1])
		return n
	case "write":
		a.write(strings.Join(w[1:], " ") + "\n")
	case "long": // long BYTES: one line
		n, _ := strconv.Atoi(w[1])
		a.write(strings.Repeat("x", n) + "\n")
	case "binary":
		all := make([]byte, 1024)
		for i := range all {
			all[i] = byte(i)
		}
		a.write(string(all))
		a.write(string([]byte{0xff, 0xfe, 0, '\r', '\n', '['}))
		a.write("consumer] status=\n")
	case "chatter": // a line every millisecond until the end
		go func() {
			for {
				a.write("still here\n")
				time.Sleep(time.Millisecond)
			}
		}()
	case "grandchild": // the grandchild keeps the output open
		c := exec.Command("sleep", "300")
		c.Stdout = os.Stdout
		if err := c.Start(); err != nil {
			return 1
		}
		a.tell("pid-grandchild", c.Process.Pid)
	default:
		fmt.Fprintf(os.Stderr, "no act is called %q\n", w[0])
		return 64
	}
	return -1
}

// reach waits at a checkpoint like a real role: log line, arrival, decision.
func (a *actor) reach(cp, fixture string) {
	if !a.gate.Stops(gate.Checkpoint(cp)) {
		return
	}
	at := a.gate.Next(gate.Checkpoint(cp), a.ids[fixture], fixture)
	pairs := []scenario.Pair{{Key: "checkpoint", Value: cp}, {Key: "messageId", Value: at.Message}, {Key: "token", Value: scenario.Token(a.step, os.Getpid(), at)}}
	say := func(status string) {
		a.write(scenario.Line{Prefix: "replay-gate", Pairs: append(pairs[:3:3], scenario.Pair{Key: "status", Value: status})}.String() + "\n")
	}
	say("waiting")
	decision, err := a.gate.Wait(context.Background(), at)
	if err != nil {
		os.Exit(gate.ExitGateLost)
	}
	say("released")
	switch decision {
	case gate.Halt:
		a.log("crash_injected", fixture)
		os.Exit(gate.ExitHalt)
	case gate.Fail:
		a.log("business_failed", fixture)
	}
}

func (a *actor) log(status string, fixture ...string) {
	prefix := a.role
	if prefix == scenario.RoleInspectDB {
		prefix = "inspect"
	}
	l := scenario.Line{Prefix: prefix, Pairs: []scenario.Pair{{Key: "product", Value: "rabbitmq"}, {Key: "lab", Value: "decoy"}}}
	for _, f := range fixture {
		l.Pairs = append(l.Pairs, scenario.Pair{Key: "messageId", Value: a.ids[f]}, scenario.Pair{Key: "aggregateId", Value: f})
	}
	l.Pairs = append(l.Pairs, scenario.Pair{Key: "status", Value: status})
	a.write(l.String() + "\n")
}

func (a *actor) write(s string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	os.Stdout.WriteString(s) //nolint:errcheck // some tests close the reader on purpose
}

// tell writes a number to the shared folder atomically.
func (a *actor) tell(name string, n int) {
	tmp := filepath.Join(a.world, "."+name+"-"+a.step)
	if err := os.WriteFile(tmp, []byte(strconv.Itoa(n)), 0o644); err == nil {
		os.Rename(tmp, filepath.Join(a.world, name)) //nolint:errcheck // its reader times out
	}
}

// told reads a number from the shared folder, or returns 0.
func told(world, name string) int {
	b, err := os.ReadFile(filepath.Join(world, name))
	if err != nil {
		return 0
	}
	n, err := strconv.Atoi(string(bytes.TrimSpace(b)))
	if err != nil {
		return 0
	}
	return n
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
