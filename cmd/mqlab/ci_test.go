package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// withFake runs a script of the repository. The shell text fake stands for a program, and the result
// lists that program's arguments.
func withFake(t *testing.T, program, fake string, env []string, script ...string) (calls string, code int) {
	t.Helper()
	dir := t.TempDir()
	clitest.WriteFile(t, dir+"/mqlab/bin/"+program, "#!/bin/sh\nprintf '[%s]' \"$@\" >>"+dir+"/calls\n"+fake)
	path, err := filepath.Abs("../../" + script[0])
	if err != nil {
		t.Fatal(err)
	}
	c := exec.CommandContext(t.Context(), path, script[1:]...)
	c.Dir, c.Env = dir, append(env, "XDG_CACHE_HOME="+dir, "PATH="+dir+"/mqlab/bin:"+os.Getenv("PATH"))
	out, _ := c.CombinedOutput()
	b, err := os.ReadFile(dir + "/calls")
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(b), c.ProcessState.ExitCode()
}

func TestKubernetesRecipeEndsWithTheVerdict(t *testing.T) {
	for fake, want := range map[string]int{
		`[ $1 != get ] || echo 0`: 0, `[ $1 != get ] || echo 1`: 1, `true`: 3, `[ $1 != wait ] && echo 0`: 3,
	} {
		calls, code := withFake(t, "kubectl", fake, nil, "compose/kubernetes/run.sh")
		if code != want || strings.LastIndex(calls, "[delete]") != 0 {
			t.Errorf("%s: exit code %d, want %d, after %s", fake, code, want, calls)
		}
	}
}

func TestActionPassesArgumentsAndVerdict(t *testing.T) {
	for arguments, want := range map[string]string{"": "mqlab.sarif]", `--only 'the ack' $(x)`: "[--only][the ack][$(x)]"} {
		env := []string{"BROKERS=", "ARGUMENTS=" + arguments}
		if calls, code := withFake(t, "mqlab", "exit 1", env, "scripts/action.sh", "test"); code != 1 || !strings.HasSuffix(calls, want) {
			t.Errorf("%s: exit code %d after %s", arguments, code, calls)
		}
	}
}

func TestActionRunsLabsOnRealBrokersInContainers(t *testing.T) {
	env := []string{"BROKERS=rabbitmq kafka", "LABS=our labs", "ARGUMENTS=--repeat 2", "GITHUB_PATH=path"}
	if calls, _ := withFake(t, "mqlab", "", env, "scripts/action.sh", "install"); calls != "[broker][install][rabbitmq][kafka][--broker][container]" {
		t.Errorf("install: got %s", calls)
	}
	calls, code := withFake(t, "mqlab", `[ "$MQLAB_BROKER" = real ] && exit 3`, env, "scripts/action.sh", "test")
	if code != 3 || !strings.HasPrefix(calls, "[run][*/*][--labs][our labs]") || !strings.HasSuffix(calls, "[--repeat][2]") {
		t.Errorf("exit code %d after %s", code, calls)
	}
}

func TestActionRequiresSafeOnlyIfAsked(t *testing.T) {
	for input, want := range map[string]string{"false": "mqlab.sarif]", "true": "[--require-safe=true]"} {
		env := []string{"BROKERS=", "ARGUMENTS=", "REQUIRE_SAFE=" + input}
		if calls, _ := withFake(t, "mqlab", "", env, "scripts/action.sh", "test"); !strings.HasSuffix(calls, want) {
			t.Errorf("%s: got %s", input, calls)
		}
	}
}

func TestActionsCacheKeyCoversAllCode(t *testing.T) {
	script, err := os.ReadFile("../../scripts/action.sh")
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob("../../*/*/*.go") // the pattern is valid
	for _, file := range files {
		folder := strings.Split(file, "/")[2]
		if folder != "docs" && folder != "scripts" && !strings.Contains(string(script), " "+folder+" ") {
			t.Fatalf("the key leaves out %s", folder)
		}
	}
}
