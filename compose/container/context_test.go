package container_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

func TestDockerContextNamesTheEngine(t *testing.T) {
	t.Parallel()
	for _, chosen := range []string{"config.json", "DOCKER_CONTEXT", "DOCKER_HOST"} {
		t.Run(chosen, func(t *testing.T) {
			m := clitest.New(t)
			right := &fakeEngine{fails: map[string]string{"start": portIsTaken}}
			hosts := map[string]string{"config.json": new(fakeEngine).serve(t)}
			hosts[chosen] = right.serve(t)
			clitest.WriteFile(t, m.Dir+"/.docker/config.json", `{"currentContext": "config.json"}`)
			for name, host := range hosts {
				clitest.WriteFile(t, fmt.Sprintf("%s/.docker/contexts/meta/%x/meta.json", m.Dir, sha256.Sum256([]byte(name))),
					fmt.Sprintf(`{"Name": %q, "Endpoints": {"docker": {"Host": %q}}}`, name, host))
			}
			m = m.With(t, "HOME="+m.Dir, "DOCKER_CONFIG=", "DOCKER_CONTEXT=", "DOCKER_HOST="+hosts["DOCKER_HOST"],
				"TESTCONTAINERS_RYUK_DISABLED=true")
			if chosen == "DOCKER_CONTEXT" {
				m = m.With(t, "DOCKER_CONTEXT="+chosen)
			}
			_, stderr := m.Must(clitest.ExitEnvironment, "run", "kafka/basic", "--broker", "container")
			if right.did("start") == 0 || right.did("remove") == 0 {
				t.Errorf("the engine has got no container:\n%s", stderr)
			}
		})
	}
}
