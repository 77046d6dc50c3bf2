package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
)

// If a shared broker dies, only the current run may lack a verdict. Later runs get a new
// broker.
func TestBrokerDiesInBatch(t *testing.T) {
	t.Parallel()
	for _, p := range products.All() {
		name := p.Driver.Name()
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMqlab(t)
			c, out := m.cli().Start("run", name+"/basic", "--broker", "simulated", "--repeat", "6", "--parallel", "1")
			clitest.Eventually(t, "the first run ends", func() bool {
				_, err := os.Lstat(m.dir + "/runs/" + name + "/basic/latest")
				return err == nil
			})
			for pid, cmd := range m.cli().Processes() {
				if strings.Contains(cmd, " embedded "+name) {
					if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
						t.Fatal(err)
					}
				}
			}
			c.Wait() //nolint:errcheck // the output is checked below
			if held := strings.Count(out.String(), "PASS "+name+"/basic"); held < 5 {
				t.Errorf("%d of 6 runs held\n%s", held, out)
			}
			m.cli().AwaitExit()
		})
	}
}

// A product that cannot start affects only its own labs, and the report is still printed.
func TestProductMissing(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	m.env = append(m.env, "KAFKA_HOME="+m.dir)
	args := []string{"run", "kafka/basic", "rabbitmq/basic", "--broker", "kafka=native", "--broker", "rabbitmq=embedded"}
	out, stderr := m.must(exit.Environment, args...)
	if !strings.Contains(out, "PASS rabbitmq/basic") || !strings.Contains(out, "1 passed, 0 failed, 0 inconclusive, 1 without a verdict") || !strings.Contains(stderr, "kafka/basic #1: not available: ") {
		t.Errorf("%s%s", out, stderr)
	}
	out, _ = m.must(exit.Environment, append(args, "--json", "-")...)
	if !strings.Contains(out, `"outcome": "held"`) || !strings.Contains(out, `"error": "`) {
		t.Errorf("as JSON: %s", out)
	}
}

// TestResultFailed checks the exit code of a lab without a verdict.
func TestResultFailed(t *testing.T) {
	t.Parallel()
	over, cancel := context.WithCancel(t.Context())
	cancel()
	for _, tt := range []struct {
		ctx  context.Context
		err  error
		want int
	}{
		{t.Context(), errors.New("connection refused"), exit.Environment},
		{t.Context(), brokers.ErrNotOurs, exit.Inconclusive},
		{over, errors.New("connection refused"), exit.Interrupted},
	} {
		if r := (&result{}).failed(tt.ctx, tt.err); r.code != tt.want {
			t.Errorf("%v: exit %d, want %d", tt.err, r.code, tt.want)
		}
	}
}

// The report lists leftovers above the result line.
func TestReportSaysWhatIsLeft(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	if err := (&assert.Report{Left: "orders-mqlab-x is still there"}).Text(&b); err != nil || !strings.HasPrefix(b.String(), "left behind: orders-mqlab-x is still there\nRESULT: ") {
		t.Errorf("%v %s", err, &b)
	}
}

// A signal stops mqlab during a broker's start and during a blocked write to standard output.
func TestInterruptAnywhere(t *testing.T) {
	t.Parallel()
	t.Run("a broker starts", func(t *testing.T) {
		t.Parallel()
		m := newMqlab(t)
		home := filepath.Join(m.dir, "slow")
		clitest.WriteFile(t, home+"/sbin/rabbitmq-server", "#!/bin/sh\nexec sleep 1000\n")
		if err := os.Chmod(home+"/sbin/rabbitmq-server", 0o755); err != nil {
			t.Fatal(err)
		}
		m.env = append(m.env, "RABBITMQ_HOME="+home)
		needs(t, products.All()[0].Driver, "native") // for epmd
		c, out := m.cli().Start("run", "rabbitmq/basic", "--broker", "native")
		clitest.Eventually(t, "the broker starts", func() bool { return len(m.cli().Processes()) > 2 })
		if err := c.Process.Signal(syscall.SIGINT); err != nil {
			t.Fatal(err)
		}
		c.Wait() //nolint:errcheck // the exit code is checked below
		if c.ProcessState.ExitCode() != exit.Interrupted || !strings.Contains(out.String(), "interrupt signal received") || strings.Contains(out.String(), "not ready") {
			t.Errorf("exit %d\n%s", c.ProcessState.ExitCode(), out)
		}
	})
	t.Run("a list is not read", func(t *testing.T) {
		t.Parallel()
		m := newMqlab(t)
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close() //nolint:errcheck // the pipe is never read
		if err := w.SetWriteDeadline(time.Now().Add(50 * time.Millisecond)); err != nil {
			t.Fatal(err)
		}
		for err == nil {
			_, err = w.Write(make([]byte, 4096))
		}
		c := m.command(t.Context(), "list")
		c.Stdout = w
		if err := errors.Join(c.Start(), w.Close()); err != nil {
			t.Fatal(err)
		}
		clitest.Eventually(t, "mqlab runs", func() bool { return len(m.cli().Processes()) == 1 })
		if err := c.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		late := time.AfterFunc(10*time.Second, func() { c.Process.Kill() }) //nolint:errcheck // the process may have exited
		c.Wait()                                                            //nolint:errcheck // terminated by the test
		if !late.Stop() {
			t.Error("mqlab is still running after SIGTERM")
		}
	})
}

// The summary lists the failed runs and the labs whose verdicts vary.
func TestUnstable(t *testing.T) {
	t.Setenv("GITHUB_ACTIONS", "") // avoid annotations for fake labs
	var out strings.Builder
	a := newApp(&out, io.Discard)
	var rounds []*result
	for n, o := range []assert.Outcome{assert.Held, assert.Violated, assert.Held} {
		rounds = append(rounds, &result{job: job{lab: &scenario.Lab{ID: "x/y", Product: "x"}, round: n + 1}, code: exit.CodeOf(o), dir: fmt.Sprintf("runs/%d", n+1),
			report: &assert.Report{Results: []assert.Result{{Name: "n", Outcome: o}}}})
	}
	if err := a.conclude(rounds, runFlags{}); exit.Code(err) != exit.Violated {
		t.Errorf("exit %d", exit.Code(err))
	}
	if want := "FAIL x/y #2: 1 assertion(s) FAILED  runs/2\nUNSTABLE x/y: 2 passed, 1 failed, 0 inconclusive\nRESULT: 3 run(s): "; !strings.HasPrefix(out.String(), want) {
		t.Errorf("%s", &out)
	}
}
