package rocketmq

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const (
	// watchEvery is the interval of liveness checks. A frozen broker counts as lost after
	// watchEvery plus answerTimeout.
	watchEvery = 500 * time.Millisecond
	// closeTimeout bounds the shutdown of a consumer or producer.
	closeTimeout = 2 * time.Second
	// pollInterval is the delay between checks for an imminent change.
	pollInterval = time.Millisecond
)

// session holds the driver's own connections to a name server and a broker.
type session struct {
	at      brokers.Address
	access  access
	names   *link
	broker  *link
	cluster string
	addr    string // broker address

	watching sync.WaitGroup
}

// access holds the security settings for both the name server and the broker.
type access struct {
	cred primitive.Credentials
	tls  bool
}

// settings parses rocketmq://access:secret@host:port[?tls=true]. The port is the name
// server's, 9876 by default.
func settings(at brokers.Address) (hostPort string, a access, err error) {
	u := at.URL()
	set, err := at.Settings()
	if err != nil {
		return "", a, err
	}
	a.tls = set.Has("tls")
	if u.Path != "" && u.Path != "/" {
		return "", a, errors.New("read the broker URL: a path has no meaning for RocketMQ")
	}
	if u.User != nil {
		secret, _ := u.User.Password()
		a.cred = primitive.Credentials{AccessKey: u.User.Username(), SecretKey: secret}
		if a.cred.IsEmpty() {
			return "", a, errors.New("read the broker URL: want both parts of the credentials, as in rocketmq://ACCESS:SECRET@host:port")
		}
	}
	port := u.Port()
	if port == "" {
		port = "9876"
	}
	return net.JoinHostPort(u.Hostname(), port), a, nil
}

// open connects to the name server and to the topic's broker, or to the first broker by
// name if topic is empty. A missing topic is ErrNotFound.
func open(ctx context.Context, at brokers.Address, topic string) (*session, error) {
	hostPort, a, err := settings(at)
	if err != nil {
		return nil, err
	}
	s := &session{at: at, access: a}
	if s.names, err = dial(ctx, hostPort, a); err != nil {
		return nil, err
	}
	var b brokerData
	if topic == "" {
		b, err = s.anyBroker(ctx)
	} else {
		var r route
		if r, err = s.route(ctx, topic); err == nil {
			b, err = r.broker()
		}
	}
	if err == nil {
		s.cluster, s.addr = b.Cluster, b.Addrs["0"]
		s.broker, err = dial(ctx, s.addr, a)
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// brokerData is a broker as the name server lists it; "0" is the master.
type brokerData struct {
	Cluster string            `json:"cluster"`
	Name    string            `json:"brokerName"`
	Addrs   map[string]string `json:"brokerAddrs"`
}

// route lists a topic's queues and brokers.
type route struct {
	Queues []struct {
		Broker string `json:"brokerName"`
		Read   int    `json:"readQueueNums"`
		Write  int    `json:"writeQueueNums"`
		Perm   int    `json:"perm"`
	} `json:"queueDatas"`
	Brokers []brokerData `json:"brokerDatas"`
}

func (r route) broker() (brokerData, error) {
	for _, b := range r.Brokers {
		if b.Addrs["0"] != "" {
			return b, nil
		}
	}
	return brokerData{}, fmt.Errorf("%w: the name server lists no master broker", brokers.ErrConnectionLost)
}

// route looks up a topic on the name server. A missing topic is ErrNotFound.
func (s *session) route(ctx context.Context, topic string) (route, error) {
	a, err := s.names.ask(ctx, wire.Route, fields{"topic": topic, "acceptStandardJsonOnly": "true"}, nil)
	var r route
	if err == nil {
		err = decode(a.Body, &r)
	}
	return r, err
}

// anyBroker returns the first master by name. A newly started broker can take 10 s to register.
func (s *session) anyBroker(ctx context.Context) (brokerData, error) {
	a, err := s.names.ask(ctx, wire.ClusterInfo, nil, nil)
	if err != nil {
		return brokerData{}, err
	}
	var info struct {
		Table map[string]brokerData `json:"brokerAddrTable"`
	}
	if err := decode(a.Body, &info); err != nil {
		return brokerData{}, err
	}
	var r route
	for _, name := range slices.Sorted(maps.Keys(info.Table)) {
		r.Brokers = append(r.Brokers, info.Table[name])
	}
	return r.broker()
}

// bareKey matches a numeric object key, which fastjson leaves unquoted.
var bareKey = regexp.MustCompile(`([{,])(\d+):`)

// decode parses the servers' non-standard JSON.
func decode(body []byte, v any) error {
	if err := json.Unmarshal(bareKey.ReplaceAll(body, []byte(`$1"$2":`)), v); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	return nil
}

// watch calls ask periodically and on every group change, until the connection closes. A
// request that times out closes the connection. The official client retries silently
// forever, so only this connection can detect a lost broker.
func (s *session) watch(ask func(context.Context) error) {
	s.watching.Go(func() {
		tick := time.NewTicker(watchEvery)
		defer tick.Stop()
		for {
			select {
			case <-s.broker.alive.Done():
				return
			case <-s.broker.groupChanged:
			case <-tick.C:
			}
			ask(s.broker.alive) //nolint:errcheck // the only relevant error closes the connection
		}
	})
}

// nameServer returns the name server's IP address and port; the library does not accept host names.
func (s *session) nameServer() string { return s.names.nc.RemoteAddr().String() }

// runtimeInfo returns the broker's runtime statistics by name.
func (s *session) runtimeInfo(ctx context.Context) (map[string]string, error) {
	a, err := s.broker.ask(ctx, wire.RuntimeInfo, nil, nil)
	if err != nil {
		return nil, err
	}
	var info struct {
		Table map[string]string `json:"table"`
	}
	return info.Table, decode(a.Body, &info)
}

// awaitCounted waits until maxOffset includes the message at offset. The broker indexes a
// message about a millisecond after confirming (ReputMessageService). The message is
// already confirmed, so a failed wait is not an error.
func (s *session) awaitCounted(ctx context.Context, topic string, queue int, offset int64) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for {
		end, err := s.endOf(ctx, topic, queue)
		indexing := err == nil && end <= offset
		if !indexing || pause(ctx) != nil {
			return
		}
	}
}

// awaitIndexed waits until the broker has indexed all messages stored so far. Prefer
// awaitCounted if the offset is known: this request scans every timer slot, which takes a
// small broker 80 ms. A failed wait is not an error.
func (s *session) awaitIndexed(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for stored := int64(-1); ; {
		info, err := s.runtimeInfo(ctx)
		end, err2 := strconv.ParseInt(info["commitLogMaxOffset"], 10, 64)
		behind, err3 := strconv.ParseInt(info["dispatchBehindBytes"], 10, 64)
		if stored < 0 {
			stored = end
		}
		indexing := errors.Join(err, err2, err3) == nil && end-behind < stored
		if !indexing || pause(ctx) != nil {
			return
		}
	}
}

// maxOffset returns the offset after the last indexed message of a topic's only queue.
func (s *session) maxOffset(ctx context.Context, topic string) (int64, error) {
	return s.endOf(ctx, topic, 0)
}

// endOf returns the offset after the last indexed message of a queue.
func (s *session) endOf(ctx context.Context, topic string, queue int) (int64, error) {
	a, err := s.broker.ask(ctx, wire.MaxOffset, fields{"topic": topic, "queueId": strconv.Itoa(queue)}, nil)
	if err != nil {
		return 0, err
	}
	return offset(a)
}

// committed returns the group's offset in a topic's only queue, or nil before the first commit.
func (s *session) committed(ctx context.Context, group, topic string) (*int64, error) {
	return s.committedIn(ctx, group, topic, 0)
}

// committedIn returns the group's offset in a queue, or nil before the first commit.
func (s *session) committedIn(ctx context.Context, group, topic string, queue int) (*int64, error) {
	a, err := s.broker.call(ctx, wire.QueryOffset, fields{"consumerGroup": group, "topic": topic, "queueId": strconv.Itoa(queue), "setZeroIfNotFound": "false"}, nil)
	switch {
	case err != nil:
		return nil, err
	case a.Code == wire.QueryNotFound:
		return nil, nil
	case refused(a) != nil:
		return nil, refused(a)
	}
	n, err := offset(a)
	return &n, err
}

// commit sets the group's offset in a topic's only queue.
func (s *session) commit(ctx context.Context, group, topic string, at int64) error {
	return s.commitIn(ctx, group, topic, 0, at)
}

// commitIn sets the group's offset in a queue.
func (s *session) commitIn(ctx context.Context, group, topic string, queue int, at int64) error {
	_, err := s.broker.ask(ctx, wire.UpdateOffset, fields{"consumerGroup": group, "topic": topic,
		"queueId": strconv.Itoa(queue), "commitOffset": strconv.FormatInt(at, 10)}, nil)
	return err
}

func offset(a *wire.Frame) (int64, error) {
	n, err := strconv.ParseInt(a.Fields["offset"], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read the answer's offset: %w", err)
	}
	return n, nil
}

// consumers returns the client IDs of a group's members. The broker reports an empty
// group as a system error.
func (s *session) consumers(ctx context.Context, group string) ([]string, error) {
	a, err := s.broker.call(ctx, wire.ConsumerList, fields{"consumerGroup": group}, nil)
	if err != nil || a.Code == wire.SystemError {
		return nil, err
	}
	if err := refused(a); err != nil {
		return nil, err
	}
	var list struct {
		IDs []string `json:"consumerIdList"`
	}
	return list.IDs, decode(a.Body, &list)
}

// instance generates an instance name. Names must be unique, because the library shares a
// client between equal names. Names sort by age and queues are assigned in name order, so
// a new member never takes a queue from an older member.
func instance(clientName string) string {
	return fmt.Sprintf("%019d-%s-%s", time.Now().UnixNano(), rand.Text()[:6], strings.ReplaceAll(clientName, " ", "-"))
}

// pause sleeps for pollInterval or returns the context's error.
func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(pollInterval):
		return nil
	}
}

// close closes both connections and stops the watch. close is idempotent.
func (s *session) close() {
	s.names.close()
	s.broker.close()
	s.watching.Wait()
}
