package native_test

import (
	"archive/zip"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// fakeJava returns a JAVA_HOME with a release file and a shell script as bin/java.
func fakeJava(t *testing.T, version, script string) (home string) {
	t.Helper()
	home = t.TempDir()
	clitest.WriteFile(t, filepath.Join(home, "release"), "IMPLEMENTOR=\"Test\"\nJAVA_VERSION=\""+version+"\"\n")
	clitest.WriteFile(t, filepath.Join(home, "bin", "java"), "#!/bin/sh\n"+script+"\n")
	return home
}

// fakeKafka returns a cache folder with a Kafka installation that has a dummy jar.
func fakeKafka(t *testing.T) (cache string) {
	t.Helper()
	cache = t.TempDir()
	dir := filepath.Join(cache, "mqlab", "kafka-4.4.0")
	clitest.WriteFile(t, filepath.Join(dir, "formatted", "meta.properties"), "version=1\n")
	clitest.WriteFile(t, filepath.Join(dir, "lib", "a.jar"), "not really")
	clitest.WriteFile(t, filepath.Join(dir, "jars.txt"), "0000 10 a.jar\n")
	return cache
}

// Without usable Java or jars, the error gives a hint, and auto uses the simulated broker.
func TestNoJava(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	m.Env = append(m.Env, "DOCKER_HOST=unix://"+m.Dir+"/none") // auto would take a container
	empty := t.TempDir()
	for _, c := range []struct {
		name, want string
		env        []string
	}{
		{"no java", "no java is on the PATH (apt-get install", []string{"PATH=" + empty, "JAVA_HOME="}},
		{"a wrong JAVA_HOME", "JAVA_HOME is set, but there is no ", []string{"JAVA_HOME=" + empty}},
		{"Java 11", "is Java 11, Java 17 is needed", []string{"JAVA_HOME=" + fakeJava(t, "11.0.24", "")}},
		{"Java 8", "is Java 8, Java 17 is needed", []string{"JAVA_HOME=" + fakeJava(t, "1.8.0_402", "")}},
		{"no jars", "mqlab broker install kafka, or set KAFKA_HOME", []string{"JAVA_HOME=" + fakeJava(t, "17.0.1", ""), "XDG_CACHE_HOME=" + empty}},
		{"a wrong KAFKA_HOME", "KAFKA_HOME is set, but there are no jars in ", []string{"JAVA_HOME=" + fakeJava(t, "21", ""), "KAFKA_HOME=" + empty}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := *m
			m.T, m.Env = t, append(m.Env[:len(m.Env):len(m.Env)], c.env...)
			if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "native"); !strings.Contains(stderr, c.want) {
				t.Errorf("want %q:\n%s", c.want, stderr)
			}
			if out, stderr := m.Must(0, "run", "kafka/basic"); !strings.Contains(out, "broker: simulated") || !strings.Contains(stderr, c.want) {
				t.Errorf("auto: %s%s", out, stderr)
			}
			if out, _ := m.Must(0, "doctor"); !strings.Contains(out, c.want) {
				t.Errorf("doctor: %s", out)
			}
		})
	}
}

// A failed installation leaves no partial files, and a damaged installation is detected before
// use.
func TestInstallCannot(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	cache, java := t.TempDir(), fakeJava(t, "17.0.1", "exit 1")
	m.Env = append(m.Env, "XDG_CACHE_HOME="+cache, "JAVA_HOME="+java)
	none := *m
	none.Env = append(m.Env[:len(m.Env):len(m.Env)], "PATH="+java)
	if _, stderr := none.Must(clitest.ExitEnvironment, "broker", "install", "kafka"); !strings.Contains(stderr, "no mvn is on the PATH (apt-get install") {
		t.Error(stderr)
	}
	for script, want := range map[string]string{
		"echo Could not resolve dependencies; exit 1":                                                           "Could not resolve dependencies",
		`for a; do case $a in -DoutputDirectory=*) d=${a#*=}; mkdir -p $d; echo half >$d/half.jar;; esac; done`: "check half.jar: zip: not a valid zip file",
	} {
		bin := t.TempDir()
		clitest.WriteFile(t, filepath.Join(bin, "mvn"), "#!/bin/sh\n"+script+"\n")
		m := *m
		m.Env = append(m.Env[:len(m.Env):len(m.Env)], "PATH="+bin+":/usr/bin:/bin")
		if _, stderr := m.Must(clitest.ExitEnvironment, "broker", "install", "kafka"); !strings.Contains(stderr, want) {
			t.Errorf("want %q:\n%s", want, stderr)
		}
		if left, err := filepath.Glob(cache + "/mqlab/*"); err != nil || len(left) > 0 {
			t.Errorf("%q is left, %v", left, err)
		}
	}
	m.Env = append(m.Env, "XDG_CACHE_HOME="+fakeKafka(t))
	jar := strings.TrimPrefix(m.Env[len(m.Env)-1], "XDG_CACHE_HOME=") + "/mqlab/kafka-4.4.0/lib/a.jar"
	clitest.WriteFile(t, jar, "not rea")
	want := "the installed kafka is damaged: a.jar has 7 bytes instead of 10 (mqlab broker install kafka, or set KAFKA_HOME)"
	if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "native"); !strings.Contains(stderr, want) {
		t.Errorf("want %q:\n%s", want, stderr)
	}
	if err := os.Remove(jar); err != nil {
		t.Fatal(err)
	}
	if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "native"); !strings.Contains(stderr, "a.jar is missing") {
		t.Error(stderr)
	}
}

// If a port is taken, mqlab tries three times and reports the cause, even if much output
// follows the bind error.
func TestPortTaken(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	tries := filepath.Join(m.Dir, "tries")
	m.Env = append(m.Env, "XDG_CACHE_HOME="+fakeKafka(t), "JAVA_HOME="+fakeJava(t, "17.0.1",
		"echo once >>"+tries+"; echo 'java.net.BindException: Address already in use' >&2; head -c 100000 /dev/zero | tr '\\0' x >&2; exit 1"))
	if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "native"); !strings.Contains(stderr, "a port was already in use; its last lines: xxx") {
		t.Error(stderr)
	}
	if b, err := os.ReadFile(tries); err != nil || string(b) != "once\nonce\nonce\n" {
		t.Errorf("%q, %v", b, err)
	}
	m.AwaitExit()
}

// Killing mqlab during a broker's start stops the broker and deletes its folder.
func TestKilledWhileJavaStarts(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	up := filepath.Join(m.Dir, "up")
	m.Env = append(m.Env, "XDG_CACHE_HOME="+fakeKafka(t), "JAVA_HOME="+fakeJava(t, "17.0.1", "echo $$ >"+up+"; exec sleep 600"))
	for _, args := range [][]string{{"run", "kafka/basic", "--broker", "native"}, {"broker", "up", "kafka"}} {
		c, _ := m.Start(args...)
		var pid int
		clitest.Eventually(t, "the broker starts", func() bool {
			b, err := os.ReadFile(up)
			if err != nil {
				return false
			}
			_, err = fmt.Sscan(string(b), &pid)
			return err == nil
		})
		if err := c.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		c.Wait() //nolint:errcheck // killed by the test
		clitest.Eventually(t, "the broker ends", func() bool { return syscall.Kill(pid, 0) != nil && len(m.Processes()) == 0 })
		clitest.Eventually(t, "its folder is gone", func() bool {
			dirs, err := os.ReadDir(m.Dir + "/state/brokers")
			return err == nil && len(dirs) == 0
		})
		if err := os.Remove(up); err != nil {
			t.Fatal(err)
		}
	}
}

// A broker that logs success but delivers no message is not ready. Ctrl-C ends the wait.
func TestBrokerThatNeverWorks(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	m.Env = append(m.Env, "XDG_CACHE_HOME="+fakeKafka(t), "JAVA_HOME="+fakeJava(t, "17.0.1", "echo boot success; exec sleep 600"))
	c, out := m.Start("run", "kafka/basic", "--broker", "native")
	clitest.Eventually(t, "the broker logs success", func() bool {
		logs, err := filepath.Glob(m.Dir + "/state/brokers/*/broker.log")
		if err != nil || len(logs) == 0 {
			return false
		}
		b, err := os.ReadFile(logs[0])
		return err == nil && string(b) == "boot success\n"
	})
	if err := c.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	c.Wait() //nolint:errcheck // the exit code is checked below
	if c.ProcessState.ExitCode() != clitest.ExitInterrupted || !strings.Contains(out.String(), "interrupt signal received") || !strings.Contains(out.String(), "boot success") {
		t.Errorf("exit %d\n%s", c.ProcessState.ExitCode(), out)
	}
	m.AwaitExit()
}

// installed skips the test unless Kafka is installed.
func installed(t *testing.T) {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(cache, "mqlab", "kafka-4.4.0")); err != nil {
		t.Skip("Kafka is not installed: mqlab broker install kafka, as scripts/install-brokers.sh does")
	}
}

// TestOutOfHeap gives the real broker a heap that is too small.
func TestOutOfHeap(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	installed(t)
	m.Env = append(m.Env, "MQLAB_JAVA_OPTS=-Xms4m -Xmx20m")
	checkCrashReason(m, "OutOfMemoryError")
}

// TestNoSpace gives the real broker a store on a disk that is full.
func TestNoSpace(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	installed(t)
	if os.Getuid() != 0 {
		t.Skip("a small file system needs root")
	}
	dir := m.Dir + "/state/brokers"
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size=64k", "none", dir).CombinedOutput(); err != nil {
		t.Skipf("no small file system can be mounted here: %s", out)
	}
	t.Cleanup(func() { exec.CommandContext(context.Background(), "umount", "--lazy", dir).Run() }) //nolint:errcheck // best-effort clean-up
	checkCrashReason(m, "o space left on device")
}

// checkCrashReason runs a lab on a broker that crashes during or just after its start, and
// checks the reported reason.
func checkCrashReason(m *clitest.CLI, why string) {
	m.T.Helper()
	stdout, stderr, code := m.Run("run", "kafka/basic", "--broker", "native")
	if code != clitest.ExitEnvironment && code != clitest.ExitInconclusive || !strings.Contains(stdout+stderr, why) {
		m.T.Errorf("exit %d, want %q in\n%s%s", code, why, stdout, stderr)
	}
	m.AwaitExit()
}

// Install verifies an existing installation by its checksums.
func TestInstallAgain(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	cache := fakeKafka(t)
	dir := filepath.Join(cache, "mqlab", "kafka-4.4.0")
	f, err := os.Create(filepath.Join(dir, "lib", "a.jar"))
	if err != nil {
		t.Fatal(err)
	}
	if err := zip.NewWriter(f).Close(); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	// The SHA-256 of an empty zip file.
	clitest.WriteFile(t, filepath.Join(dir, "jars.txt"), "8739c76e681f900923b900c9df0ef75cf421d39cabb54650c4b9ad19b6a76d85 22 a.jar\n")
	clitest.WriteFile(t, filepath.Join(dir, "classes.jsa"), "")
	m.Env = append(m.Env, "XDG_CACHE_HOME="+cache, "JAVA_HOME="+fakeJava(t, "17.0.1", "exit 1"))
	if _, stderr := m.Must(0, "broker", "install", "kafka"); !strings.Contains(stderr, "kafka 4.4.0 is already installed in ") {
		t.Error(stderr)
	}
}
