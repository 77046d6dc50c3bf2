package brokertest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"github.com/mqlab/mqlab/brokers"
)

// Child processes are named after how they exit.
const (
	exitBeforeAck = "exit-before-ack"
	exitAfterAck  = "exit-after-ack"
	waitForSignal = "wait-for-signal"
)

// A child's parameters. The address contains a password and must stay off the command line.
const (
	envAddress     = "MQLAB_BROKERTEST_ADDRESS"
	envDestination = "MQLAB_BROKERTEST_DESTINATION"
	envSuffix      = "MQLAB_BROKERTEST_SUFFIX"
	envConsumer    = "MQLAB_BROKERTEST_CONSUMER"
)

// exitHalt is the shell's exit status for SIGKILL. A halted role uses the same status.
const exitHalt = 137

// child receives a message, prints the delivery and exits as name specifies. The function
// returns only on failure.
func child(ctx context.Context, d brokers.Driver, name string) error {
	at, err := brokers.ParseAddress(os.Getenv(envAddress))
	if err != nil {
		return err
	}
	var dest brokers.Destination
	if err := json.Unmarshal([]byte(os.Getenv(envDestination)), &dest); err != nil {
		return fmt.Errorf("read %s: %w", envDestination, err)
	}
	dest.Suffix = os.Getenv(envSuffix)
	var o brokers.ConsumerOptions
	if err := json.Unmarshal([]byte(os.Getenv(envConsumer)), &o); err != nil {
		return fmt.Errorf("read %s: %w", envConsumer, err)
	}
	c, err := d.OpenConsumer(ctx, at, dest, o)
	if err != nil {
		return err
	}
	m, err := c.Receive(ctx)
	if err != nil {
		return err
	}
	if _, err := fmt.Println(show(m)); err != nil {
		return err
	}
	switch name {
	case exitBeforeAck:
		os.Exit(exitHalt)
	case exitAfterAck:
		if err := m.Ack(ctx); err != nil {
			return err
		}
		os.Exit(exitHalt)
	case waitForSignal:
		// stdin closes if the parent exits first.
		if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
			return err
		}
		return fmt.Errorf("no signal received")
	}
	return fmt.Errorf("unknown child name")
}

// process is the parent's handle on a child.
type process struct {
	sc       *scene
	cmd      *exec.Cmd
	received string // the delivery that the child printed
}

// child starts a child process and waits for its first delivery.
func (sc *scene) child(name string) *process {
	sc.Helper()
	dest, err := json.Marshal(sc.dest)
	sc.must(err)
	options, err := json.Marshal(sc.consumerOptions("c", 1))
	sc.must(err)
	cmd := exec.CommandContext(sc.ctx, os.Args[0])
	cmd.Env = append(os.Environ(), envChild+"="+name, envAddress+"="+sc.s.Address.Secret(), envConsumer+"="+string(options),
		envDestination+"="+string(dest), envSuffix+"="+sc.dest.Suffix)
	cmd.Stderr = sc.Output()
	_, err = cmd.StdinPipe() // held open until Wait
	sc.must(err)
	out, err := cmd.StdoutPipe()
	sc.must(err)
	sc.must(cmd.Start())
	sc.Cleanup(func() {
		if cmd.ProcessState == nil { // the case failed early
			_ = cmd.Process.Kill()
			_ = cmd.Wait()
		}
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		sc.Fatalf("the child %s printed nothing: %v", name, err)
	}
	return &process{sc, cmd, strings.TrimSpace(line)}
}

// end sends sig, if not nil, waits for the child to exit and returns the exit status.
func (p *process) end(sig os.Signal) string {
	p.sc.Helper()
	want := fmt.Sprint("exit status ", exitHalt)
	if sig != nil {
		if runtime.GOOS == "windows" && sig != os.Kill {
			p.sc.skip("Windows supports only the kill signal")
		}
		want = "signal: " + sig.String()
		p.sc.must(p.cmd.Process.Signal(sig))
	}
	_ = p.cmd.Wait() // the exit status is checked below
	got := p.cmd.ProcessState.String()
	if got != want && runtime.GOOS != "windows" { // Windows reports a kill as an exit status
		p.sc.Fatalf("the child ended with %s, want %s", got, want)
	}
	return want
}
