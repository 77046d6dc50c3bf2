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
	// watchEvery is the pause between two questions of a role's watch: a broker that
	// is frozen is lost after it and answerTimeout.
	watchEvery = 500 * time.Millisecond
	// closeTimeout bounds the end of a consumer's client, and then its wait for the
	// broker to notice.
	closeTimeout = 2 * time.Second
	// askAgain is the pause before a question is asked again whose answer is
	// about to change.
	askAgain = time.Millisecond
)

// session is the driver's own connections: to the name server of the address
// and to the broker that it names.
type session struct {
	at      brokers.Address
	access  access
	names   *link
	broker  *link
	cluster string
	addr    string // the broker's

	watching sync.WaitGroup
}

// access is how to get in, to the name server as to the broker.
type access struct {
	cred primitive.Credentials
	tls  bool
}

// settings are the address's parts: rocketmq://access:secret@host:port[?tls=true], of
// which the port is that of a name server, 9876 by default.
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

// open connects to the name server and to a broker: the one that has the topic,
// or, without a topic, the first one by name. A missing topic is ErrNotFound.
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

// route is where a topic is.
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

// route asks the name server where a topic is; a missing one is ErrNotFound.
func (s *session) route(ctx context.Context, topic string) (route, error) {
	a, err := s.names.ask(ctx, wire.Route, fields{"topic": topic, "acceptStandardJsonOnly": "true"}, nil)
	var r route
	if err == nil {
		err = decode(a.Body, &r)
	}
	return r, err
}

// anyBroker is the first master by name. A broker that has just started is not
// listed until it has registered, which can take 10 s.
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

// bareKey is a number as an object's key, which fastjson leaves without quotes.
var bareKey = regexp.MustCompile(`([{,])(\d+):`)

// decode reads what a server calls JSON.
func decode(body []byte, v any) error {
	if err := json.Unmarshal(bareKey.ReplaceAll(body, []byte(`$1"$2":`)), v); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	return nil
}

// watch asks the broker something, now and then and when it says that a group has
// changed, until the connection ends; a broker that is silent ends it. The official
// client tries for ever and tells nobody, so that only a connection of the driver's
// own can say that the broker is gone.
func (s *session) watch(ask func(context.Context) error) {
	s.watching.Go(func() {
		tick := time.NewTicker(watchEvery)
		defer tick.Stop()
		for {
			select {
			case <-s.broker.alive.Done():
				return
			case <-s.broker.news:
			case <-tick.C:
			}
			ask(s.broker.alive) //nolint:errcheck // the one error that counts has ended the connection
		}
	})
}

// nameServer is the name server's address with the host as a number, as the
// client wants it.
func (s *session) nameServer() string { return s.names.nc.RemoteAddr().String() }

// runtimeInfo is what the broker says about itself, by name.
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

// awaitCounted waits until the message at an offset counts in maxOffset: the
// broker confirms it before, by about a millisecond (ReputMessageService of its
// store). It is confirmed in any case, so that a wait in vain is no error.
func (s *session) awaitCounted(ctx context.Context, topic string, offset int64) {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for {
		if end, err := s.maxOffset(ctx, topic); err != nil || end > offset || pause(ctx) != nil {
			return
		}
	}
}

// awaitIndexed waits until all that the broker has stored so far counts. It is for
// a message whose offset is not known: the question makes the broker look at all
// slots of its timer, which takes a small one 80 ms. A wait in vain is no error here
// either.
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
		if errors.Join(err, err2, err3) != nil || end-behind >= stored || pause(ctx) != nil {
			return
		}
	}
}

// maxOffset is where the next message of a topic's only queue will lie, as far
// as the broker has indexed.
func (s *session) maxOffset(ctx context.Context, topic string) (int64, error) {
	a, err := s.broker.ask(ctx, wire.MaxOffset, fields{"topic": topic, "queueId": "0"}, nil)
	if err != nil {
		return 0, err
	}
	return offset(a)
}

// committed is the group's offset in a topic's only queue, nil for none yet.
func (s *session) committed(ctx context.Context, group, topic string) (*int64, error) {
	a, err := s.broker.call(ctx, wire.QueryOffset, fields{"consumerGroup": group, "topic": topic, "queueId": "0", "setZeroIfNotFound": "false"}, nil)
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
	_, err := s.broker.ask(ctx, wire.UpdateOffset, fields{"consumerGroup": group, "topic": topic, "queueId": "0", "commitOffset": strconv.FormatInt(at, 10)}, nil)
	return err
}

func offset(a *wire.Frame) (int64, error) {
	n, err := strconv.ParseInt(a.Fields["offset"], 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read the answer's offset: %w", err)
	}
	return n, nil
}

// consumers are the client ids of a group's members. The broker answers with a
// system error when it has none.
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

// instance is a client's name on the broker when nobody has given it one: no two
// are equal, or they would share one client. Names sort by age, and the client
// shares out queues in the order of the names: who comes later takes nothing
// away from who is there.
func instance(clientName string) string {
	return fmt.Sprintf("%019d-%s-%s", time.Now().UnixNano(), rand.Text()[:6], strings.ReplaceAll(clientName, " ", "-"))
}

// pause waits for askAgain, or reports that ctx has ended.
func pause(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(askAgain):
		return nil
	}
}

// close ends both connections, and the watch with them. It may be called again.
func (s *session) close() {
	s.names.close()
	s.broker.close()
	s.watching.Wait()
}
