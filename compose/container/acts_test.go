package container_test

import (
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// ownLabs holds the labs that need containers. Four labs disconnect a broker during a
// delivery, and the fifth performs every broker action.
const ownLabs = "testdata"

func copyLabs(m *clitest.CLI) {
	m.T.Helper()
	if err := os.CopyFS(m.Dir+"/mine", os.DirFS(ownLabs)); err != nil {
		m.T.Fatal(err)
	}
}

func TestRealEngineActs(t *testing.T) {
	t.Parallel()
	m := withEngine(t)
	copyLabs(m)
	out, stderr := m.Must(0, "run", "*/*", "--labs", "mine", "--broker", "container", "--parallel", "3")
	if !strings.Contains(out, "5 passed, 0 failed, 0 inconclusive, 0 without a verdict, 0 skipped") {
		t.Errorf("%s%s", out, stderr)
	}
	checkEngineEmpty(m)
}

// Other providers skip the network labs and give the reason.
func TestActsNeedContainers(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	copyLabs(m)
	out, _ := m.Must(clitest.ExitInconclusive, "run", "rabbitmq/offline", "--labs", "mine", "--broker", "simulated")
	if !strings.Contains(out, "SKIP rabbitmq/offline: the lab requires a network that can be cut, which the simulated broker lacks; use --broker container") {
		t.Error(out)
	}
}
