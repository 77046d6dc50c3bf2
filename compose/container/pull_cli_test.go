package container_test

import (
	"context"
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// helpsPull is the hint after a failed pull.
const helpsPull = "(without a registry: scripts/images.sh builds an image, MQLAB_IMAGE_KAFKA selects the image; or --broker native)"

func docker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(context.Background(), "docker", args...).CombinedOutput()
	if err != nil {
		t.Errorf("docker %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// Install pulls an image only once and prints its digest.
func TestRealEnginePull(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	r := newRegistry(t)
	digest := r.image("@" + digestOf(r.manifest))
	for i, image := range []string{r.image(":1"), digest, r.image(":1@" + digestOf(r.manifest))} {
		m := m.With(t, "MQLAB_IMAGE_KAFKA="+image)
		before := r.pulls.Load()
		_, stderr := m.Must(0, "broker", "install", "kafka", "--broker", "container")
		if !strings.Contains(stderr, "pulling the image "+image+"\npulled 0 MB after ") || !strings.Contains(stderr, "the engine has "+image+": "+digest+"\n") ||
			i == 0 && r.pulls.Load() == before { // the engine caches manifests by digest
			t.Errorf("%s: %s", image, stderr)
		}
		before = r.pulls.Load()
		if _, stderr := m.Must(0, "broker", "install", "kafka", "--broker", "container"); strings.Contains(stderr, "pull") || !strings.Contains(stderr, digest) || r.pulls.Load() != before {
			t.Errorf("again: %s", stderr)
		}
		id := docker(t, "image", "inspect", "--format", "{{.Id}}", image)
		docker(t, "rmi", "--force", strings.TrimSpace(id))
	}
}

// A pull fails if the registry's content does not match the requested digest.
func TestRealEnginePullWrongDigest(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	r := newRegistry(t)
	wrong := "sha256:" + strings.Repeat("0", 64)
	for _, image := range []string{r.image("@" + wrong), r.image(":4@" + wrong)} {
		m := m.With(t, "MQLAB_IMAGE_KAFKA="+image)
		for _, args := range [][]string{{"run", "kafka/basic", "--broker", "container"}, {"broker", "install", "kafka", "--broker", "container"}} {
			if _, stderr := m.Must(clitest.ExitEnvironment, args...); !strings.Contains(stderr, "verification failed for digest "+wrong) || !strings.Contains(stderr, helpsPull) {
				t.Errorf("%v: %s", args, stderr)
			}
		}
	}
	checkEngineEmpty(m)
}

// A private registry requires the correct password in Docker's config.json.
func TestRealEnginePullCredentials(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	r := newRegistry(t, func(_ *testing.T, r *fakeRegistry) { r.password = "right" })
	image := r.image(":1")
	for _, password := range []string{"", "wrong", "right"} {
		dir := t.TempDir()
		if password != "" {
			auth := base64.StdEncoding.EncodeToString([]byte("user:" + password))
			if err := os.WriteFile(filepath.Join(dir, "config.json"), []byte(`{"auths":{"`+r.host+`":{"auth":"`+auth+`"}}}`), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		m := m.With(t, "MQLAB_IMAGE_KAFKA="+image, "DOCKER_CONFIG="+dir)
		want := clitest.ExitEnvironment
		if password == "right" {
			want = 0
			t.Cleanup(func() { docker(t, "rmi", image) })
		}
		_, stderr := m.Must(want, "broker", "install", "kafka", "--broker", "container")
		if want != 0 && !strings.Contains(stderr, " (docker login "+r.host+"; without a registry: ") {
			t.Errorf("password %q: %s", password, stderr)
		}
	}
}

// Ctrl-C aborts a pull promptly, in the engine too.
func TestRealEnginePullInterrupted(t *testing.T) {
	t.Parallel()
	withEngine(t)
	for _, args := range [][]string{{"broker", "install", "kafka", "--broker", "container"}, {"run", "kafka/basic", "--broker", "container"}} {
		t.Run(args[0], func(t *testing.T) {
			t.Parallel()
			r := newRegistry(t, slowLayer)
			image := r.image(":1")
			m := clitest.New(t).With(t, "MQLAB_IMAGE_KAFKA="+image)
			var out clitest.Output
			c := m.Command(t.Context(), args...)
			c.Stdout, c.Stderr = &out, &out
			if err := c.Start(); err != nil {
				t.Fatal(err)
			}
			clitest.Within(t, 20*time.Second, "a line of progress comes", func() bool { return strings.Contains(out.String(), " of 512 MB\n") })
			start := time.Now()
			if err := c.Process.Signal(syscall.SIGINT); err != nil {
				t.Fatal(err)
			}
			c.Wait() //nolint:errcheck // the exit code is checked below
			if took := time.Since(start); took > 5*time.Second || c.ProcessState.ExitCode() != clitest.ExitInterrupted {
				t.Errorf("the command took %v, exit %d", took, c.ProcessState.ExitCode())
			}
			if !strings.Contains(out.String(), "pull the image "+image+": interrupted\n") || strings.Count(out.String(), "pulling the image "+image+": ") > 3 {
				t.Error(out.String())
			}
			select {
			case <-r.ended:
			case <-time.After(10 * time.Second):
				t.Error("the engine is still pulling")
			}
			checkEngineEmpty(m)
		})
	}
}
