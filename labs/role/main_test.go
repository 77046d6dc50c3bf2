package role

import (
	"context"
	"os"
	"testing"

	"go.uber.org/goleak"
)

// envPart selects the helper process that the test binary runs.
const envPart = "MQLAB_ROLE_TEST_PART"

func TestMain(m *testing.M) {
	if os.Getenv(envPart) == partConsumer {
		os.Exit(playConsumer(context.Background(), os.Args[1:]))
	}
	goleak.VerifyTestMain(m)
}
