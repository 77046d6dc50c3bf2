package tap

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl/aws"
	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// watcher lets everything pass and records its calls.
type watcher struct {
	told       chan string
	subscribed sync.Once     // a client that reconnects subscribes again
	hold       chan struct{} // acknowledgements wait until it is closed; may be nil
}

func (w *watcher) Subscribed(s wire.Subscription) {
	w.subscribed.Do(func() { w.told <- "subscribed to " + s.To + " by " + s.By })
}
func (w *watcher) Refused(why error)                                   { w.told <- why.Error() }
func (w *watcher) Missing(string)                                      {}
func (w *watcher) GivenBack([]*wire.Delivery, bool) error              { return nil }
func (w *watcher) Published(context.Context, []wire.Publication) error { return nil }
func (w *watcher) Delivered(_ context.Context, d *wire.Delivery) error {
	w.told <- "delivered " + string(d.Body)
	return nil
}

func (w *watcher) Acknowledged(_ context.Context, ds []*wire.Delivery, _ []wire.Publication, pass func() error) error {
	var bodies []string
	for _, d := range ds {
		bodies = append(bodies, string(d.Body))
	}
	w.told <- "acknowledged " + strings.Join(bodies, " ")
	if w.hold != nil {
		<-w.hold
	}
	return pass()
}

// next waits for the watcher's next call.
func (w *watcher) next(t *testing.T, want string) {
	t.Helper()
	select {
	case got := <-w.told:
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("(-want +got)\n%s", diff)
		}
	case <-t.Context().Done():
		t.Fatalf("nothing came instead of %q", want)
	case <-time.After(20 * time.Second):
		t.Fatalf("nothing came instead of %q", want)
	}
}

// stage is a simulated broker behind a proxy.
type stage struct {
	*watcher
	cluster *kfake.Cluster
	proxy   *wire.Proxy
}

func open(t *testing.T, partitions int32) *stage {
	t.Helper()
	s := &stage{watcher: &watcher{told: make(chan string, 100)}}
	var err error
	s.cluster, err = kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(partitions, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.cluster.Close)
	s.proxy, err = wire.ListenAt(t.Context(), 0, Protocol(), &url.URL{Scheme: "kafka", Host: s.cluster.ListenAddrs()[0]}, s)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.proxy.Close)
	return s
}

// client returns a client that knows only the proxy.
func (s *stage) client(t *testing.T, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers("127.0.0.1:"+strconv.Itoa(s.proxy.Port())), kgo.DisableClientMetrics(), kgo.RetryTimeout(time.Second))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return cl
}

// reader returns a group member that starts at the latest offset.
func (s *stage) reader(t *testing.T, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl := s.client(t, append(opts, kgo.ConsumerGroup("ledger"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()), kgo.FetchMaxWait(100*time.Millisecond))...)
	go func() { // ends with the test
		for t.Context().Err() == nil {
			cl.PollFetches(t.Context())
		}
	}()
	s.next(t, "subscribed to orders by ledger")
	return cl
}

// send publishes behind the proxy's back.
func (s *stage) send(t *testing.T, partition int32, codec kgo.CompressionCodec, bodies ...string) {
	t.Helper()
	cl, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(codec))
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()
	var rs []*kgo.Record
	for _, b := range bodies {
		rs = append(rs, &kgo.Record{Topic: "orders", Partition: partition, Value: []byte(b)})
	}
	if err := cl.ProduceSync(t.Context(), rs...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// done moves the group behind the records up to an offset of a partition.
func done(t *testing.T, cl *kgo.Client, partition int32, offset int64) {
	t.Helper()
	if err := cl.CommitRecords(t.Context(), &kgo.Record{Topic: "orders", Partition: partition, Offset: offset, LeaderEpoch: -1}); err != nil {
		t.Error(err)
	}
}

// A commit covers every record below its offset, with any version and codec.
func TestFollows(t *testing.T) {
	for name, c := range map[string]struct {
		codec kgo.CompressionCodec
		opts  []kgo.Opt
	}{
		"newest":     {kgo.NoCompression(), nil},
		"names":      {kgo.GzipCompression(), []kgo.Opt{kgo.MaxVersions(kversion.V2_4_0())}}, // before topics had ids
		"zstd":       {kgo.ZstdCompression(), nil},
		"no session": {kgo.SnappyCompression(), []kgo.Opt{kgo.DisableFetchSessions()}},
		"KIP-848":    {kgo.NoCompression(), []kgo.Opt{kgo.ServerSideBalancer()}},
	} {
		t.Run(name, func(t *testing.T) {
			s := open(t, 2)
			cl := s.reader(t, c.opts...)
			s.send(t, 0, c.codec, "a", "b", "c")
			s.next(t, "delivered a")
			s.next(t, "delivered b")
			s.next(t, "delivered c")
			s.send(t, 1, c.codec, "d")
			s.next(t, "delivered d")
			done(t, cl, 0, 1)
			s.next(t, "acknowledged a b")
			done(t, cl, 1, 0)
			s.next(t, "acknowledged d")
			done(t, cl, 0, 2)
			s.next(t, "acknowledged c")
		})
	}
}

// The commit of a transaction acknowledges its records. An abort does not.
func TestTransaction(t *testing.T) {
	s := open(t, 1)
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers("127.0.0.1:"+strconv.Itoa(s.proxy.Port())), kgo.DisableClientMetrics(),
		kgo.TransactionalID("mover"), kgo.ConsumerGroup("ledger"), kgo.ConsumeTopics("orders"), kgo.FetchMaxWait(100*time.Millisecond))
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	s.send(t, 0, kgo.NoCompression(), "a")
	for _, try := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
		if err := session.Begin(); err != nil {
			t.Fatal(err)
		}
		for n := 0; n == 0; {
			n = session.PollFetches(t.Context()).NumRecords()
		}
		if _, err := session.End(t.Context(), try); err != nil {
			t.Fatal(err)
		}
	}
	s.next(t, "subscribed to orders by ledger")
	s.next(t, "delivered a")
	s.next(t, "delivered a")
	s.next(t, "acknowledged a")
}

// The tap sends heartbeats for a member whose commit is held.
func TestHeldCommit(t *testing.T) {
	short.Skip(t)
	s := open(t, 1)
	cl := s.reader(t, kgo.HeartbeatInterval(40*time.Second))
	s.send(t, 0, kgo.NoCompression(), "a")
	s.next(t, "delivered a")
	beats := make(chan int16, 10)
	s.cluster.ControlKey(int16(kmsg.Heartbeat), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		beats <- r.GetVersion()
		return nil, nil, false
	})
	s.hold = make(chan struct{})
	committed := make(chan struct{})
	go func() {
		defer close(committed)
		done(t, cl, 0, 0)
	}()
	s.next(t, "acknowledged a")
	if version := <-beats; version != byInstance {
		t.Errorf("a heartbeat of version %d", version)
	}
	select {
	case <-committed:
		t.Error("the commit was not held")
	default:
	}
	close(s.hold)
	<-committed
}

// A dead member is taken out of the group, once.
func TestBury(t *testing.T) {
	short.Skip(t)
	for name, opts := range map[string][]kgo.Opt{"classic": nil, "static": {kgo.InstanceID("pod")}, "KIP-848": {kgo.ServerSideBalancer()}} {
		t.Run(name, func(t *testing.T) {
			s := open(t, 1)
			s.reader(t, opts...)
			s.proxy.Close() // the client would come back
			for _, want := range []string{"1 member(s) taken out of group ledger", ""} {
				done, err := s.proxy.Bury(t.Context())
				if err != nil || done != want {
					t.Errorf("%q instead of %q: %v", done, want, err)
				}
			}
		})
	}
}

// The group waits for a dead member that had only begun to join, too.
func TestBuryWhoJoins(t *testing.T) {
	short.Skip(t)
	s := open(t, 1)
	joined := make(chan struct{}, 10)
	s.cluster.ControlKey(int16(kmsg.JoinGroup), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		if r.(*kmsg.JoinGroupRequest).MemberID == "" {
			return nil, nil, false // the member gets an ID and joins again
		}
		joined <- struct{}{}
		return nil, errors.New("it is never answered"), true
	})
	s.client(t, kgo.ConsumerGroup("ledger"), kgo.ConsumeTopics("orders"))
	<-joined
	s.proxy.Close()
	if done, err := s.proxy.Bury(t.Context()); err != nil || done != "1 member(s) taken out of group ledger" {
		t.Errorf("%q: %v", done, err)
	}
}

// A refusal names its reason.
func TestRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		opt  kgo.Opt
		want string
	}{
		"TLS":  {kgo.DialTLS(), "the program speaks TLS"},
		"SASL": {kgo.SASL(aws.Auth{AccessKey: "me", SecretKey: "secret"}.AsManagedStreamingIAMMechanism()), `the program logs in with "AWS_MSK_IAM"`},
	} {
		t.Run(name, func(t *testing.T) {
			s := open(t, 1)
			cl := s.client(t, c.opt)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if err := cl.Ping(ctx); err == nil {
				t.Error("it got through")
			}
			if why := <-s.told; !strings.HasPrefix(why, c.want) {
				t.Errorf("%q", why)
			}
		})
	}
}

// sender also records publishes.
type sender struct{ *watcher }

func (s sender) Published(_ context.Context, sent []wire.Publication) error {
	for _, p := range sent {
		s.told <- "published " + string(p.Body)
	}
	return nil
}

func TestPublished(t *testing.T) {
	s := open(t, 1)
	p, err := wire.ListenAt(t.Context(), 0, Protocol(), &url.URL{Scheme: "kafka", Host: s.cluster.ListenAddrs()[0]}, sender{s.watcher})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	s.proxy = p
	cl := s.client(t, kgo.ProducerBatchCompression(kgo.GzipCompression()))
	if err := cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte("a")}, &kgo.Record{Topic: "orders", Value: []byte("b")}).FirstErr(); err != nil {
		t.Fatal(err)
	}
	s.next(t, "published a")
	s.next(t, "published b")
}

// The simulated broker has no streams groups, so the test announces and answers their heartbeat.
func TestStreamsMemberLeaves(t *testing.T) {
	s, p, epoch := open(t, 1), Protocol(), make(chan int32, 1)
	s.cluster.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		switch a := r.ResponseKind().(type) {
		case *kmsg.ApiVersionsResponse:
			for _, key := range followed() {
				a.ApiKeys = append(a.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: int16(key), MaxVersion: 3})
			}
			return a, nil, true
		case *kmsg.StreamsGroupHeartbeatResponse:
			epoch <- r.(*kmsg.StreamsGroupHeartbeatRequest).MemberEpoch
			return a, nil, true
		}
		return nil, nil, false
	})
	beat, broker := kmsg.NewPtrStreamsGroupHeartbeatRequest(), &url.URL{Host: s.cluster.ListenAddrs()[0]}
	beat.Group, beat.MemberID = "ledger", "m1"
	if err := p.Tap(s, broker, nil).FromProgram(t.Context(), bytes.NewReader(encode(beat)), io.Discard); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	if _, err := p.Bury(t.Context(), broker); err != nil || len(epoch) == 0 || <-epoch != -1 {
		t.Errorf("the member has not left: %v", err)
	}
}

func encode(r kmsg.Request) []byte { return kmsg.NewRequestFormatter().AppendRequest(nil, r, 1) }

func TestGreets(t *testing.T) {
	for first, want := range map[string]bool{
		string(encode(kmsg.NewPtrApiVersionsRequest())):                       true,
		string(encode(kmsg.NewPtrMetadataRequest())):                          true,
		"\x00\x00\x00\x88\x00\x03\x00\x00user\x00" + strings.Repeat("a", 123): false, // PostgreSQL
		"GET / HTTP/1.1\r\n": false,
		"\xff\xff\xff\xff":   false,
	} {
		if greets([]byte(first)) != want {
			t.Errorf("%q: want %v", first, want)
		}
	}
}

func TestOldCommitIsUpgraded(t *testing.T) {
	commit := kmsg.NewPtrOffsetCommitRequest()
	commit.Version, commit.Group = 1, "ledger"
	var got bytes.Buffer
	err := Protocol().Tap(wire.Unwatched{}, &url.URL{}, nil).FromProgram(t.Context(), bytes.NewReader(encode(commit)), &got)
	commit.Version = 2
	if !errors.Is(err, io.EOF) || !bytes.Equal(got.Bytes(), encode(commit)) {
		t.Errorf("the broker got %x: %v", got.Bytes(), err)
	}
}
