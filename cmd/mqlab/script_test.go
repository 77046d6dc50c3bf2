package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/tracer"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/mqlab/mqlab/internal/short"
)

// TestScripts runs the scripts in testdata/script. UPDATE=1 rewrites their golden files.
func TestScripts(t *testing.T) { runScripts(t, "testdata/script") }

// TestLongScripts runs the scripts that take a program through many tests.
func TestLongScripts(t *testing.T) {
	short.OnlyInFull(t)
	runScripts(t, "testdata/long")
}

// TestTraps runs the regression labs in testdata/traps. Each lab once produced a wrong verdict
// or no verdict. Add a file for each new case.
func TestTraps(t *testing.T) { runScripts(t, "testdata/traps") }

func runScripts(t *testing.T, dir string) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:           dir,
		UpdateScripts: os.Getenv("UPDATE") != "",
		Setup: func(e *testscript.Env) error {
			if filepath.Base(e.WorkDir) != "script-main_job" { // -short keeps one script for the whole command
				short.Skip(e.T().(testing.TB))
			}
			e.Setenv("MQLAB_STATE", e.WorkDir+"/state")
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("GORACE", os.Getenv("GORACE"))
			e.Defer(func() { lastRun(e) })
			return nil
		},
		Condition: func(cond string) (bool, error) {
			if cond == "tracer" {
				return tracer.Check() == nil, nil
			}
			if cond != "native" {
				return false, fmt.Errorf("no condition is named %q", cond)
			}
			return os.Getenv("MQLAB_TEST_BROKER_RABBITMQ") != "", nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"stable": stable,
			"exits":  exits,
		},
	})
}

// lastRun logs the step output of a failed script's last run, before the folder is deleted.
func lastRun(e *testscript.Env) {
	t, ok := e.T().(interface{ Failed() bool })
	if !ok || !t.Failed() {
		return
	}
	dirs, err := filepath.Glob(e.WorkDir + "/runs/*/*/*Z-*")
	if err != nil || len(dirs) == 0 {
		return
	}
	last := slices.MaxFunc(dirs, func(a, b string) int { return strings.Compare(filepath.Base(a), filepath.Base(b)) })
	files, _ := filepath.Glob(last + "/*.txt") // the pattern is valid
	for _, f := range files {
		b, _ := os.ReadFile(f) // an unreadable file is logged as empty
		e.T().Log(filepath.Base(f) + "\n" + string(b[max(0, len(b)-3000):]))
	}
}

// stable FILE copies FILE to stable.txt, with placeholders for times, ports and paths.
func stable(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: stable FILE")
	}
	s := ts.ReadFile(args[0])
	for _, r := range []struct{ pattern, with string }{
		{`\d{8}T\d{6}Z-[a-z2-7]{10}`, "RUN"},
		{`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d+Z`, "TIMESTAMP"},
		{`\b\d\d:\d\d:\d\d\.\d{3}\b`, "TIME"},
		{`127\.0\.0\.1:\d+`, "HOST:PORT"},
		{`(consumer-run\d|consumer|producer)-\d+-(after|before)`, "$1-PID-$2"},
		{`durationMs=\d+`, "durationMs=N"},
		{`\b\d+(\.\d+)?(ms|s)\b`, "DURATION"},
	} {
		s = regexp.MustCompile(r.pattern).ReplaceAllString(s, r.with)
	}
	s = strings.ReplaceAll(s, ts.Getenv("WORK"), "$WORK")
	ts.Check(os.WriteFile(ts.MkAbs("stable.txt"), []byte(s), 0o644))
}

// exits CODE COMMAND... runs a command and checks the exit code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND [ARG...]")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		var c interface{ ExitCode() int }
		if !asExit(err, &c) {
			ts.Fatalf("%v", err)
		}
		got = c.ExitCode()
	}
	if got != want {
		ts.Fatalf("%s: exit code %d, want %d", strings.Join(args[1:], " "), got, want)
	}
}
