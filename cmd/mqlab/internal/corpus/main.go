// Corpus tests the programs in testdata with mqlab, and compares each result with the program's
// model-labelled truth. See README.md.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
)

var (
	binary = flag.String("mqlab", "", "test the executable at `PATH` (default: build this checkout)")
	keep   = flag.String("keep", "", "keep the folder of every case in `DIR` (default: only those that fail, in a temporary folder)")
	jobs   = flag.Int("jobs", 1, "run `N` cases at once")
	repeat = flag.Int("repeat", 1, "run each case `N` times")
	list   = flag.Bool("list", false, "list the cases with their truths, and run nothing")
	quick  = flag.Bool("quick", false, "run only the quick cases")
	record = flag.Bool("record", false, "record the cases of "+faultsFile+" again")
	again  = flag.Bool("again", false, "run the cases even if their results are remembered")
	old    = flag.String("old", "", "time the cases beside the executable at `PATH`")
	seed   = flag.String("generate", "", "run the generated programs of `SEED` instead of the cases; numbers choose some")
)

func main() {
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "Usage: go run ./cmd/mqlab/internal/corpus [FLAG...] [CASE|PATTERN|FOLDER...] [-- FLAG OF MQLAB...]")
		fmt.Fprintln(os.Stderr, "       go run ./cmd/mqlab/internal/corpus [FLAG...] -generate SEED [NUMBER...] [-- FLAG OF MQLAB...]")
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
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	cases, err := chosen(ctx, testdata, patterns)
	if err != nil {
		return err
	}
	if *list {
		printList(cases)
		return nil
	}
	mqlab, remove, err := executable(ctx)
	defer remove()
	if err != nil {
		return err
	}
	r := runner{testdata: testdata, mqlab: mqlab, flags: flags}
	if *old != "" {
		return benchmark(ctx, r, *old, cases)
	}
	if whole := len(patterns) == 0 && !*quick && !*record && *seed == "" && *repeat == 1; whole {
		if r.memory, err = memoryOf(mqlab); err != nil {
			return err
		}
	}
	return runAll(ctx, r, slices.Repeat(cases, *repeat))
}

func printList(cases []testCase) {
	for _, c := range cases {
		if c.generated != nil {
			fmt.Printf("%-20s %-8s %s\n", c.name, c.Truth.Verdict, c.generated.Description)
		} else {
			fmt.Printf("%-8s %-35s %s\n", c.folder, c.name, c.Truth)
		}
	}
}

// chosen returns the cases that the patterns, -generate, -quick and -record ask for.
func chosen(ctx context.Context, testdata string, patterns []string) ([]testCase, error) {
	if *seed != "" {
		if _, err := strconv.ParseUint(*seed, 10, 64); err != nil || *quick || *record || *old != "" {
			return nil, errors.New("-generate needs a number, and cannot be combined with -quick, -record or -old")
		}
		return generate(ctx, testdata, *seed, patterns)
	}
	cases, err := load(os.DirFS(testdata))
	if err != nil {
		return nil, err
	}
	if *quick {
		cases = slices.DeleteFunc(cases, func(c testCase) bool { return !c.Quick })
	}
	if *record {
		if cases, err = recorded(os.DirFS(testdata), cases); err != nil {
			return nil, err
		}
	}
	return choose(cases, patterns)
}

// executable returns the mqlab to test, and a function that removes it if it was built.
func executable(ctx context.Context) (path string, remove func(), err error) {
	if *binary != "" {
		path, err = find(*binary)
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

// find returns the absolute path of an executable.
func find(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return "", err
	}
	return filepath.Abs(path)
}

const (
	row    = "%-42s %6v %6v %7v  %v\n"
	indent = "         " // of the lines below a row
)

func printHeading() { fmt.Printf(row, "       case", "faults", "starts", "seconds", "mqlab says") }

func runAll(ctx context.Context, r runner, cases []testCase) error {
	printHeading()
	statuses, slots := make([]status, len(cases)), make(chan struct{}, *jobs)
	var running sync.WaitGroup
	for i, c := range cases {
		if slots <- struct{}{}; ctx.Err() != nil {
			break
		}
		running.Go(func() {
			statuses[i], _ = runOne(ctx, r, c)
			<-slots
		})
	}
	running.Wait()
	n := map[status]int{}
	for _, s := range statuses {
		n[s]++
	}
	if *seed != "" {
		summary, err := summarizeGenerated(cases, n)
		fmt.Println(summary)
		return cmp.Or(context.Cause(ctx), err)
	}
	fmt.Printf("%d of %d right, %d known to be wrong\n", n[right]+n[lucky]+n[fixed], len(cases), n[stillWrong])
	if slices.ContainsFunc(statuses, status.fails) {
		return fmt.Errorf("%d wrong, %d broken, %d fixed but still listed", n[wrong], n[broken], n[fixed])
	}
	return context.Cause(ctx)
}

// judge returns the status of a case that has run or has failed to, and a remark for the developer.
func judge(c testCase, said result, failure error) (status, string) {
	switch p := c.generated; {
	case p == nil && failure != nil:
		return broken, failure.Error()
	case p == nil:
		return compare(c, said)
	case failure != nil:
		return broken, failure.Error() + "\n" + indent + p.explain(said)
	case p.compare(said) == right:
		return right, ""
	default:
		return p.compare(said), p.explain(said)
	}
}

// runOne runs a case and prints its lines.
func runOne(ctx context.Context, r runner, c testCase) (status, result) {
	if *keep != "" {
		_ = os.MkdirAll(*keep, 0o755) // MkdirTemp reports a failure
	}
	var said result
	dir, err := os.MkdirTemp(*keep, c.name+".")
	if err == nil {
		dir, err = filepath.Abs(dir)
	}
	if err == nil {
		said, err = r.result(ctx, c, dir)
	}
	s, remark := judge(c, said, err)
	var faults, starts any = said.faults, said.starts
	if said.starts == 0 { // only the report of a whole test has the counts
		faults, starts = "-", "-"
	}
	lines := fmt.Sprintf(row, fmt.Sprintf("%-6s %s", s, c.name), faults, starts, int(said.cost.Seconds), said)
	if remark != "" {
		lines += indent + remark + "\n"
	}
	switch {
	case said.remembered:
		lines += indent + "remembered from an earlier run; -again repeats it\n"
		_ = os.Remove(dir) // it is empty
	case s.fails(), c.generated != nil && s != right:
		lines += indent + "see " + filepath.Join(dir, logFile) + "\n"
	case *keep == "":
		_ = os.RemoveAll(dir) // the folder is temporary
	}
	fmt.Print(lines)
	return s, said
}
