package container

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/brokers"
)

// Pause is retried if the engine cannot freeze a busy container, but not after other errors.
func TestPauseOfBusyContainer(t *testing.T) {
	for refusal, want := range map[string]int{"OCI runtime pause failed: unable to freeze: unknown": 3, "no such container": 1} {
		asked := 0
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/pause") {
				return
			}
			if asked++; asked < 3 {
				http.Error(w, `{"message":"`+refusal+`"}`, http.StatusInternalServerError)
			}
		}))
		cli, err := client.New(client.WithHost("tcp://" + s.Listener.Addr().String()))
		if err != nil {
			t.Fatal(err)
		}
		b := &broker{engine: &engine{cli: cli}, id: "b", unwait: func() {}}
		if err := b.Act(t.Context(), brokers.Pause); (err == nil) != (want == 3) || asked != want {
			t.Errorf("%s: asked %d times, %v", refusal, asked, err)
		}
		if err := cli.Close(); err != nil {
			t.Error(err)
		}
		s.Close()
	}
}
