package kafka

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/standin"
)

func TestARestartEndsTheFetchSessions(t *testing.T) {
	dir := t.TempDir()
	startAndFetch := func(session, epoch int32) *kmsg.FetchResponse {
		s, err := Open(t.Context(), standin.Options{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close() //nolint:errcheck // never fails
		cl, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...))
		if err != nil {
			t.Fatal(err)
		}
		defer cl.Close()
		req := kmsg.NewPtrFetchRequest()
		req.SessionID, req.SessionEpoch = session, epoch
		res, err := req.RequestWith(t.Context(), cl.SeedBrokers()[0])
		if err != nil {
			t.Fatal(err)
		}
		return res
	}
	session := startAndFetch(0, 0).SessionID
	if code := startAndFetch(session, 1).ErrorCode; session == 0 || code != kerr.FetchSessionIDNotFound.Code {
		t.Errorf("after the restart, session %d gets the error code %d", session, code)
	}
}
