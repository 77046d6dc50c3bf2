package main

import (
	"flag"
	"os"
	"runtime"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/mqlab/mqlab/cmd/mqlab/start"
)

// envMain makes the test binary be mqlab, so that the children of a run (role,
// embedded, guard) are this binary too.
const envMain = "MQLAB_TEST_MAIN"

func TestMain(m *testing.M) {
	start.Done() // or every mqlab that a test starts would have it for its own
	if os.Getenv(envMain) != "" {
		os.Exit(Main(os.Args[1:]))
	}
	// With the race detector each of the many processes would sleep for a second
	// before it ends.
	if err := os.Setenv("GORACE", "atexit_sleep_ms=0"); err != nil {
		panic(err)
	}
	// They mostly wait, for processes and for what must not happen.
	if err := flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0))); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){"mqlab": main, "mqlab-unheld": unheld, "tutorial": tutorial})
}
