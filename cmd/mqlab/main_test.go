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

// envMain makes the test binary act as mqlab, including the hidden commands role, embedded and
// guard.
const envMain = "MQLAB_TEST_MAIN"

func TestMain(m *testing.M) {
	start.Done() // otherwise child processes would inherit the fake HOST_PROC
	if os.Getenv(envMain) != "" {
		os.Exit(Main(os.Args[1:]))
	}
	// By default, the race detector delays each process's exit by a second.
	if err := os.Setenv("GORACE", "atexit_sleep_ms=0"); err != nil {
		panic(err)
	}
	// The tests mostly wait.
	if err := flag.Set("test.parallel", strconv.Itoa(2*runtime.GOMAXPROCS(0))); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){
		"mqlab": main, "mqlab-unheld": unheld, "tutorial": tutorial, "receipts": receipts,
		"webshop": webshop, "eventlog": eventlog, "submit": submit, "parcels": parcels,
	})
}
