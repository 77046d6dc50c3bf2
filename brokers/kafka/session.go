package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/kafka"
)

const (
	dialTimeout = 2 * time.Second
	// pingTimeout is how long to wait for a ping after a failed dial before the broker counts as lost.
	pingTimeout = time.Second
	// closeTimeout bounds a graceful shutdown.
	closeTimeout = 2 * time.Second
)

// session is a client and its connection state. The client library reconnects forever,
// but a session ends as soon as no broker is reachable.
type session struct {
	client *kgo.Client
	admin  *kadm.Client

	dialErrors chan error
	lost       chan struct{} // closed when the broker cannot be reached
	why        error         // set before lost is closed
	stop       context.CancelFunc
	watched    chan struct{} // closed when watch has ended
	once       sync.Once
}

// connect creates the library's client.
type connect func(...kgo.Opt) (*kgo.Client, error)

// open creates a client that connects on first use.
func open(at brokers.Address, name string, more ...kgo.Opt) (*session, error) {
	return openWith(kgo.NewClient, at, name, more...)
}

func openWith(dial connect, at brokers.Address, name string, more ...kgo.Opt) (*session, error) {
	opts, err := addressOpts(at)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{dialErrors: make(chan error, 1), lost: make(chan struct{}), stop: cancel, watched: make(chan struct{})}
	opts = append(opts, kgo.WithHooks(s), kgo.ClientID(name), kgo.DialTimeout(dialTimeout),
		// Discover new topics quickly; the defaults are tuned for many clients.
		kgo.MetadataMinAge(10*time.Millisecond), kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
		kgo.DisableClientMetrics())
	if s.client, err = dial(append(opts, more...)...); err != nil {
		cancel()
		return nil, fmt.Errorf("create a client: %w", err)
	}
	s.admin = kadm.NewClient(s.client)
	go s.watch(ctx) // ends with close
	return s, nil
}

func seed(at brokers.Address) string {
	return net.JoinHostPort(at.URL().Hostname(), cmp.Or(at.URL().Port(), "9092"))
}

// addressOpts reads kafka://[USER:PASSWORD@]HOST:PORT[?sasl=MECHANISM][&tls=true].
func addressOpts(at brokers.Address) ([]kgo.Opt, error) {
	u := at.URL()
	opts := []kgo.Opt{kgo.SeedBrokers(seed(at))}
	if u.Path != "" && u.Path != "/" {
		return nil, errors.New("read the broker URL: a Kafka address must not have a path")
	}
	set, err := at.Settings("sasl")
	if err != nil {
		return nil, err
	}
	if set.Has("tls") {
		opts = append(opts, kgo.Dialer(func(ctx context.Context, _, hostPort string) (net.Conn, error) {
			return brokers.Dial(ctx, hostPort, true) // verify each broker against its own host name
		}))
	}
	login, err := wire.Login(u)
	return append(opts, kgo.SASL(login...)), err
}

// administer runs work with a temporary client. work must be safe to retry.
func administer(ctx context.Context, at brokers.Address, name string, work func(*session) error) error {
	s, err := open(at, name)
	if err != nil {
		return err
	}
	defer s.close()
	return retry(ctx, func() error { return work(s) })
}

// recoveryTimeout bounds the wait for a broker that was fenced for missing heartbeats.
// Until its next heartbeat, 2 s later (broker.heartbeat.interval.ms), that broker cannot
// lead partitions, coordinate groups or host new topics.
const recoveryTimeout = 10 * time.Second

// unlisted starts the library's untyped error for a controller or coordinator that is
// missing from the broker list.
const unlisted = "broker replied that "

// retry repeats ask until a fenced broker recovers. If ctx expires first, the error
// includes the broker's last response.
func retry(ctx context.Context, ask func() error) error {
	var last error
	for end := time.Now().Add(recoveryTimeout); ; {
		err := ask()
		interrupted := err != nil && ctx.Err() != nil
		if last != nil && interrupted {
			return fmt.Errorf("%w: %s", err, last.Error())
		}
		missed := kerr.IsRetriable(err) && !errors.Is(err, brokers.ErrNotFound) || errors.Is(err, kerr.InvalidReplicationFactor) ||
			err != nil && strings.Contains(err.Error(), unlisted)
		if !missed || time.Now().After(end) {
			return err
		}
		last = err
		select {
		case <-ctx.Done(): // the next call of ask reports the error
		case <-time.After(pollInterval):
		}
	}
}

// OnBrokerConnect is the client's hook for connection attempts.
func (s *session) OnBrokerConnect(_ kgo.BrokerMetadata, _ time.Duration, _ net.Conn, err error) {
	if err == nil {
		return
	}
	select {
	case s.dialErrors <- err:
	default: // an earlier failure is still pending
	}
}

// watch pings the cluster after each failed dial and closes s.lost if no broker responds.
func (s *session) watch(ctx context.Context) {
	defer close(s.watched)
	for {
		select {
		case <-ctx.Done():
			return
		case why := <-s.dialErrors:
			ping, cancel := context.WithTimeout(ctx, pingTimeout)
			err := s.client.Ping(ping)
			cancel()
			if ctx.Err() != nil {
				return
			}
			if err != nil {
				s.why = why
				close(s.lost)
				return
			}
		}
	}
}

// during derives a context that is also cancelled when the broker is lost.
func (s *session) during(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() { // ends with cancel
		select {
		case <-s.lost:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// reason wraps err in the matching error of package brokers.
func (s *session) reason(ctx context.Context, err error) error {
	var refusal *kerr.Error
	var failed *kgo.ErrGroupSession
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.UnknownTopicID):
		return fmt.Errorf("%w: %w", errNotFound, err)
	case errors.As(err, &failed) && errors.As(failed.Err, &refusal), errors.As(err, &refusal):
		return fmt.Errorf("%w: %w", brokers.ErrRefused, err)
	}
	select {
	case <-s.lost:
		if errors.As(s.why, &refusal) {
			return fmt.Errorf("%w: %w", brokers.ErrRefused, s.why)
		}
		return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, s.why)
	default:
		return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
	}
}

var errNotFound = fmt.Errorf("%w: %w", brokers.ErrRefused, brokers.ErrNotFound)

// close is idempotent.
func (s *session) close() {
	s.once.Do(func() {
		s.stop()
		s.client.CloseAllowingRebalance()
		<-s.watched
	})
}
