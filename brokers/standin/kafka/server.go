// Package kafka simulates Kafka with franz-go's kfake, configured like the real broker
// that mqlab starts.
package kafka

import (
	"context"
	"crypto/subtle"
	"fmt"
	"net"
	"net/url"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers/standin"
)

// Settings returns the broker configuration. The values match the real broker
// (compose/kafka) where kfake supports them.
func Settings() map[string]string {
	return map[string]string{
		"group.initial.rebalance.delay.ms":         "0",
		"group.consumer.session.timeout.ms":        "2000",
		"group.consumer.min.session.timeout.ms":    "1000",
		"group.consumer.heartbeat.interval.ms":     "250",
		"group.consumer.min.heartbeat.interval.ms": "100",
		"auto.create.topics.enable":                "true",
		"log.cleaner.backoff.ms":                   "500", // kfake also uses this as log.retention.check.interval.ms
	}
}

// minSession is group.min.session.timeout.ms.
const minSession = time.Second

// Server is a simulated Kafka broker.
type Server struct {
	cluster *kfake.Cluster
	user    *url.Userinfo
}

// Open starts a single broker on 127.0.0.1.
func Open(ctx context.Context, o standin.Options) (*Server, error) {
	s := &Server{}
	opts := []kfake.Opt{kfake.NumBrokers(1), kfake.Ports(o.Port), kfake.DefaultNumPartitions(1),
		kfake.GroupMinSessionTimeout(minSession), kfake.BrokerConfigs(Settings()), kfake.AllowAutoTopicCreation()}
	if o.Dir != "" {
		if err := forgetFetchSessions(o.Dir); err != nil {
			return nil, fmt.Errorf("prepare the data of the simulated Kafka broker: %w", err)
		}
		opts = append(opts, kfake.DataDir(o.Dir), kfake.SyncWrites())
	}
	if o.User != "" {
		s.user = url.UserPassword(o.User, o.Password)
		opts = append(opts, kfake.EnableSASL(), kfake.Superuser("PLAIN", o.User, o.Password))
	}
	var err error
	if s.cluster, err = kfake.NewCluster(opts...); err != nil {
		return nil, fmt.Errorf("start the simulated Kafka broker: %w", err)
	}
	if o.User != "" {
		s.cluster.ControlKey(int16(kmsg.SASLAuthenticate), s.login(o))
	}
	s.cluster.ControlKey(int16(kmsg.OffsetFetch), s.newGroupOffsets)
	if host, _, err := net.SplitHostPort(s.cluster.ListenAddrs()[0]); err != nil || !net.ParseIP(host).IsLoopback() {
		s.cluster.Close()
		return nil, fmt.Errorf("start the simulated Kafka broker: %s is not a loopback address", s.cluster.ListenAddrs()[0])
	}
	if err := s.supportJavaClients(ctx); err != nil {
		s.cluster.Close()
		return nil, fmt.Errorf("start the simulated Kafka broker: %w", err)
	}
	return s, nil
}

// login answers a wrong password as Kafka does; kfake would hang up.
func (s *Server) login(o standin.Options) func(kmsg.Request) (kmsg.Response, error, bool) {
	want := "\x00" + o.User + "\x00" + o.Password // RFC 4616, without an authorization identity
	return func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		req, ok := r.(*kmsg.SASLAuthenticateRequest)
		if !ok || subtle.ConstantTimeCompare(req.SASLAuthBytes, []byte(want)) == 1 {
			return nil, nil, false
		}
		res := req.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		message := "Authentication failed: Invalid username or password"
		res.ErrorCode, res.ErrorMessage = kerr.SaslAuthenticationFailed.Code, &message
		return res, nil, true
	}
}

// URL returns the client address, including the login.
func (s *Server) URL() string {
	u := url.URL{Scheme: "kafka", Host: s.cluster.ListenAddrs()[0], User: s.user}
	return u.String()
}

// Close stops the broker and its connections.
func (s *Server) Close() error {
	s.cluster.Close()
	return nil
}
