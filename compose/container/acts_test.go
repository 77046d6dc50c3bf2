package container_test

import (
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// ownLabs are labs that only containers can run: all four brokers taken off the
// network while a delivery is in hand, and every act there is on one.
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
	if !strings.Contains(out, "5 held, 0 violated, 0 inconclusive, 0 without a verdict, 0 skipped") {
		t.Errorf("%s%s", out, stderr)
	}
	checkEngineEmpty(m)
}

// TestActsNeedContainers: elsewhere they are skipped, and the reason is said.
func TestActsNeedContainers(t *testing.T) {
	t.Parallel()
	m := clitest.New(t)
	copyLabs(m)
	out, _ := m.Must(clitest.ExitInconclusive, "run", "rabbitmq/offline", "--labs", "mine", "--broker", "embedded")
	if !strings.Contains(out, "SKIP rabbitmq/offline: it requires network, which embedded (simulated) lacks") {
		t.Error(out)
	}
}
