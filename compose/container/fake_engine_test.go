package container_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// fakeEngine imitates an engine that has every image and no containers.
type fakeEngine struct {
	api   string            // the API version; default 1.44
	fails map[string]string // error messages by operation

	mu   sync.Mutex
	seen map[string]int // request counts by operation, such as "create"
	path string         // the path of the last versioned request
}

// serve starts the fake engine and returns its DOCKER_HOST value.
func (e *fakeEngine) serve(t *testing.T) (host string) {
	t.Helper()
	l, host := listenOn(t)
	s := &http.Server{ReadHeaderTimeout: time.Minute, Handler: e}
	go s.Serve(l)                   //nolint:errcheck // Serve returns on Close
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // test clean-up
	return host
}

// did returns the number of requests for an operation.
func (e *fakeEngine) did(operation string) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.seen[operation]
}

// operationOf classifies a request.
func operationOf(r *http.Request) string {
	for end, operation := range map[string]string{"/_ping": "ping", "/version": "version", "/containers/json": "list", "/networks": "list", "/containers/create": "create",
		"/images/create": "pull", "/start": "start", "/archive": "copy", "/wait": "wait", "/logs": "logs"} {
		if strings.HasSuffix(r.URL.Path, end) {
			return operation
		}
	}
	switch {
	case r.Method == http.MethodDelete:
		return "remove"
	case strings.Contains(r.URL.Path, "/images/"):
		return "image"
	}
	return "?"
}

func (e *fakeEngine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	operation := operationOf(r)
	e.mu.Lock()
	if e.seen == nil {
		e.seen = map[string]int{}
	}
	e.seen[operation]++
	if operation != "ping" {
		e.path = r.URL.Path
	}
	e.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	code, body := http.StatusOK, any(map[string]any{"Id": "sha256:1"})
	words, fails := e.fails[operation]
	switch {
	case operation == "ping":
		api := e.api
		if api == "" {
			api = "1.44"
		}
		w.Header().Set("API-Version", api)
	case operation == "pull" && strings.HasPrefix(words, "{"): // an error inside the progress stream
		body = json.RawMessage(words)
	case operation == "image" && fails:
		code, body = http.StatusNotFound, map[string]any{"message": words}
	case fails:
		code, body = http.StatusInternalServerError, map[string]any{"message": words}
	case operation == "list":
		body = []any{}
	case operation == "create":
		code, body = http.StatusCreated, map[string]any{"Id": strings.Repeat("c", 64)}
	case operation == "remove":
		w.WriteHeader(http.StatusNoContent)
		return
	}
	w.WriteHeader(code)
	json.NewEncoder(w).Encode(body) //nolint:errcheck // the client may have disconnected
}

const portIsTaken = "Bind for 127.0.0.1:1 failed: port is already allocated"

// If a port is taken, mqlab tries three times, removes each container and reports the engine's
// error. The engine may be newer than the client.
func TestContainerPortTaken(t *testing.T) {
	t.Parallel()
	for api, path := range map[string]string{"1.44": "/v1.44/", "9.99": "/v1."} {
		t.Run(api, func(t *testing.T) {
			m := clitest.New(t)
			e := &fakeEngine{api: api, fails: map[string]string{"start": portIsTaken}}
			m.Env = append(m.Env, "DOCKER_HOST="+e.serve(t), "TESTCONTAINERS_RYUK_DISABLED=true")
			if _, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container"); !strings.Contains(stderr, portIsTaken) {
				t.Error(stderr)
			}
			if e.did("start") != 3 || e.did("remove") != 3 || !strings.HasPrefix(e.path, path) {
				t.Errorf("%d starts, %d removals, the last at %s", e.did("start"), e.did("remove"), e.path)
			}
		})
	}
}

// If the engine's disk is full, mqlab reports the engine's error with a single hint and
// removes the container.
func TestEngineFull(t *testing.T) {
	t.Parallel()
	const full = "write /var/lib/docker/x: no space left on device"
	for name, c := range map[string]struct {
		fails map[string]string
		want  string
		made  int
	}{
		"create":             {map[string]string{"create": full}, "create container: ", 0},
		"copy":               {map[string]string{"copy": full}, "copy ", 1},
		"start":              {map[string]string{"start": full}, "start container: ", 1},
		"pull":               {map[string]string{"image": "No such image", "pull": full}, "pull the image ", 0},
		"pull, in mid-layer": {map[string]string{"image": "No such image", "pull": `{"errorDetail":{"message":"` + full + `"},"error":"` + full + `"}`}, "pull the image ", 0},
	} {
		t.Run(name, func(t *testing.T) {
			m := clitest.New(t)
			e := &fakeEngine{fails: c.fails}
			m.Env = append(m.Env, "DOCKER_HOST="+e.serve(t), "TESTCONTAINERS_RYUK_DISABLED=true", "MQLAB_IMAGE_KAFKA=mqlab-local/kafka:full")
			_, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container")
			if !strings.Contains(stderr, c.want) || !strings.Contains(stderr, full) || strings.Count(stderr, "(docker system df shows the engine's disk usage)") != 1 {
				t.Error(stderr)
			}
			if e.did("remove") != c.made {
				t.Errorf("%d made, %d removed", c.made, e.did("remove"))
			}
		})
	}
}
