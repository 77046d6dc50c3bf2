package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/report"
)

// The files in the folder of a case that has run.
const (
	logFile    = "output.log"
	exitFile   = "exit-code"
	reportFile = "report.json"
	timesFile  = "times"
	costFile   = "cost.json"
)

// runner runs the scripts of cases. Its paths are absolute.
type runner struct {
	testdata, mqlab string
	flags           []string // for mqlab
	memory          *memory  // nil if every case must run
}

// result runs a case in an empty folder, unless its result is remembered.
func (r runner) result(ctx context.Context, c testCase, dir string) (result, error) {
	if r.memory == nil {
		return r.run(ctx, c, dir)
	}
	entry, err := r.memory.entry(r, c)
	if err != nil {
		return result{}, err
	}
	if said, err := readResult(os.DirFS(entry)); err == nil && !*again {
		said.remembered = true
		return said, nil
	}
	said, err := r.run(ctx, c, dir)
	if err != nil || ctx.Err() != nil {
		return said, cmp.Or(err, ctx.Err())
	}
	return said, remember(entry, dir)
}

func (r runner) run(ctx context.Context, c testCase, dir string) (result, error) {
	if err := r.copyPrograms(c, dir); err != nil {
		return result{}, fmt.Errorf("copy the programs: %w", err)
	}
	env, err := portVariables("DB", "HTTP", "OTLP", "PSP", "REDIS", "SMTP")
	if err != nil {
		return result{}, err
	}
	log, err := os.Create(filepath.Join(dir, logFile))
	if err != nil {
		return result{}, err
	}
	defer log.Close() //nolint:errcheck // only the script writes
	args := append([]string{"-c", ". \"$TESTDATA/lib.sh\"\n" + c.Run, c.name}, r.flags...)
	for _, fault := range c.only {
		args = append(args, "--only", fault)
	}
	if c.only != nil {
		env = append(env, "MQLAB_RECORDING="+filepath.Join(dir, runsFile))
	}
	script := exec.CommandContext(ctx, "bash", args...)
	script.Dir, script.Stdout, script.Stderr = dir, log, log
	env = append(env, "TESTDATA="+r.testdata, "MQLAB="+r.mqlab, fmt.Sprint("LIMIT=", c.Limit.Seconds()))
	script.Env = append(script.Environ(), env...)
	script.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	script.Cancel = func() error { return syscall.Kill(-script.Process.Pid, syscall.SIGINT) }
	if err := script.Run(); err != nil {
		return result{}, fmt.Errorf("run the script: %w", err)
	}
	if err := saveCost(dir); err != nil {
		return result{}, err
	}
	said, err := readResult(os.DirFS(dir))
	if err != nil || c.only == nil {
		return said, err
	}
	return r.record(c, dir, said)
}

func (r runner) copyPrograms(c testCase, dir string) error {
	if p := c.generated; p != nil {
		return os.WriteFile(filepath.Join(dir, p.File), []byte(p.Source), 0o644)
	}
	return os.CopyFS(dir, os.DirFS(filepath.Join(r.testdata, c.folder)))
}

func portVariables(names ...string) (env []string, err error) {
	ports, err := process.FreePorts(len(names))
	for i, port := range ports {
		env = append(env, fmt.Sprintf("%s_PORT=%d", names[i], port))
	}
	return env, err
}

// readResult reads the files that the function mqlab of lib.sh has left.
func readResult(dir fs.FS) (result, error) {
	text, err := fs.ReadFile(dir, exitFile)
	if err != nil {
		return result{}, fmt.Errorf("the script has not run mqlab: %w", err)
	}
	code, err := strconv.Atoi(strings.TrimSpace(string(text)))
	verdict := verdicts[code]
	if err != nil || verdict == "" {
		return result{}, errors.Join(err, fmt.Errorf("mqlab has ended with exit code %d", code))
	}
	var d report.Document
	if text, err = fs.ReadFile(dir, reportFile); err == nil {
		err = json.Unmarshal(text, &d)
	}
	if err != nil && verdict != refused && verdict != tooSlow {
		return result{}, fmt.Errorf("read mqlab's report: %w", err)
	}
	said := resultOf(verdict, &d)
	if text, err = fs.ReadFile(dir, costFile); err == nil {
		return said, json.Unmarshal(text, &said.cost)
	}
	return said, nil
}
