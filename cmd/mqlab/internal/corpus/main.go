// Corpus tests the programs in testdata with mqlab, and compares each result with the program's
// model-labelled truth. See README.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
)

var (
	binary = flag.String("mqlab", "", "test the executable at `PATH` (default: build this checkout)")
	keep   = flag.String("keep", "", "keep the folder of every case in `DIR` (default: only those that fail, in a temporary folder)")
	jobs   = flag.Int("jobs", 1, "run `N` cases at once")
	repeat = flag.Int("repeat", 1, "run each case `N` times")
	list   = flag.Bool("list", false, "list the cases with their truths, and run nothing")
)

func main() {
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "Usage: go run ./cmd/mqlab/internal/corpus [FLAG...] [CASE|PATTERN|FOLDER...] [-- FLAG OF MQLAB...]")
		flag.PrintDefaults()
	}
	args, flags := os.Args[1:], []string(nil)
	if i := slices.Index(args, "--"); i >= 0 {
		args, flags = args[:i], args[i+1:]
	}
	_ = flag.CommandLine.Parse(args) // exits after an error
	if err := command(flag.Args(), flags); err != nil {
		fmt.Fprintln(os.Stderr, "corpus:", err)
		os.Exit(1)
	}
}

func command(patterns, flags []string) error {
	if *jobs < 1 || *repeat < 1 {
		return errors.New("-jobs and -repeat must be at least 1")
	}
	testdata, err := filepath.Abs("cmd/mqlab/internal/corpus/testdata")
	if _, missing := os.Stat(testdata); err != nil || missing != nil {
		return fmt.Errorf("find the cases: %w; run this command in the root of the repository", errors.Join(err, missing))
	}
	cases, err := load(os.DirFS(testdata))
	if err == nil {
		cases, err = choose(cases, patterns)
	}
	if err != nil {
		return err
	}
	if *list {
		for _, c := range cases {
			fmt.Printf("%-8s %-35s %s\n", c.folder, c.name, c.Truth)
		}
		return nil
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	mqlab, remove, err := executable(ctx)
	defer remove()
	if err != nil {
		return err
	}
	return runAll(ctx, runner{testdata, mqlab, flags}, slices.Repeat(cases, *repeat))
}

// executable returns the mqlab to test, and a function that removes it if it was built.
func executable(ctx context.Context) (path string, remove func(), err error) {
	if *binary != "" {
		if path, err = exec.LookPath(*binary); err == nil {
			path, err = filepath.Abs(path)
		}
		return path, func() {}, err
	}
	dir, err := os.MkdirTemp("", "mqlab-corpus-")
	path, remove = filepath.Join(dir, "mqlab"), func() { _ = os.RemoveAll(dir) }
	if err == nil {
		build := exec.CommandContext(ctx, "go", "build", "-o", path, "./cmd/mqlab")
		build.Stderr = os.Stderr
		err = build.Run()
	}
	if err != nil {
		return "", remove, fmt.Errorf("build mqlab: %w", err)
	}
	return path, remove, nil
}

const row = "%-6s %-35s %6v %6v %7v  %v\n"

func runAll(ctx context.Context, r runner, cases []testCase) error {
	fmt.Printf(row, "", "case", "faults", "starts", "seconds", "mqlab says")
	statuses, slots := make([]status, len(cases)), make(chan struct{}, *jobs)
	var running sync.WaitGroup
	for i, c := range cases {
		if slots <- struct{}{}; ctx.Err() != nil {
			break
		}
		running.Go(func() { statuses[i] = runOne(ctx, r, c); <-slots })
	}
	running.Wait()
	n := map[status]int{}
	for _, s := range statuses {
		n[s]++
	}
	fmt.Printf("%d of %d right, %d known to be wrong\n", n[right]+n[lucky]+n[fixed], len(cases), n[stillWrong])
	if slices.ContainsFunc(statuses, status.fails) {
		return fmt.Errorf("%d wrong, %d broken, %d fixed but still listed", n[wrong], n[broken], n[fixed])
	}
	return context.Cause(ctx)
}

// runOne runs a case and prints its lines.
func runOne(ctx context.Context, r runner, c testCase) status {
	if *keep != "" {
		_ = os.MkdirAll(*keep, 0o755) // MkdirTemp reports a failure
	}
	var said result
	dir, err := os.MkdirTemp(*keep, c.name+".")
	if err == nil {
		said, err = r.run(ctx, c, dir)
	}
	s, remark := compare(c.in(slices.Contains(r.flags, "--sandbox")), said)
	if err != nil {
		s, remark = broken, err.Error()
	}
	var faults, starts any = said.faults, said.starts
	if said.starts == 0 { // only the report of a whole test has the counts
		faults, starts = "-", "-"
	}
	lines := fmt.Sprintf(row, s, c.name, faults, starts, int(said.seconds), said)
	if remark != "" {
		lines += "         " + remark + "\n"
	}
	if s.fails() {
		lines += "         see " + filepath.Join(dir, logFile) + "\n"
	} else if *keep == "" {
		_ = os.RemoveAll(dir) // the folder is temporary
	}
	fmt.Print(lines)
	return s
}
