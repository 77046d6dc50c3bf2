// Package tap is what a proxy in front of Kafka must know of its protocol.
package tap

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"mqlab/gate/wire"
)

const (
	// beat is how often a member whose commit waits for a watcher gets a heartbeat;
	// clients send one every 3 s.
	beat = 2 * time.Second
	// largest is more than a broker takes as a request (socket.request.max.bytes is
	// 100 MB) or a client asks for as an answer, in octets.
	largest = 128 << 20
	// ours is the correlation id of the requests that are not the program's, which
	// counts from 0.
	ours = -1
	// host is where the proxy listens.
	host = "127.0.0.1"
)

// tap follows one connection.
type tap struct {
	*program
	watch  wire.Watcher
	broker *url.URL
	way    wire.Through

	asking sync.Mutex
	asked  map[int32]kmsg.Request // what waits for an answer that is to be read, by correlation id
}

// followed are the requests that are read, or whose answers are. All others pass
// as they are.
func followed() []kmsg.Key {
	return []kmsg.Key{kmsg.ApiVersions, kmsg.Metadata, kmsg.FindCoordinator, kmsg.DescribeCluster, kmsg.Produce, kmsg.Fetch,
		kmsg.JoinGroup, kmsg.ConsumerGroupHeartbeat, kmsg.OffsetCommit, kmsg.TxnOffsetCommit, kmsg.EndTxn}
}

// frame reads a request or an answer with its length in front.
func frame(from io.Reader) ([]byte, error) {
	head := make([]byte, 4)
	if _, err := io.ReadFull(from, head); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head)
	switch {
	case head[0] == 0x16 && head[1] == 3: // a TLS handshake record
		return nil, &wire.Error{Why: "the program speaks TLS: let it connect without (security.protocol=PLAINTEXT), since mqlab has to read what passes"}
	case n < 4 || n > largest:
		return nil, &wire.Error{Why: "the program does not speak Kafka's protocol"}
	}
	b := append(head, make([]byte, n)...)
	_, err := io.ReadFull(from, b[4:])
	return b, err
}

// FromProgram follows what the program asks for.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	if t.broker.User != nil || t.broker.Query().Has("tls") {
		return &wire.Error{Why: "the broker wants a login or TLS, which the proxy cannot do for the program yet"}
	}
	for {
		b, err := frame(from)
		if err != nil {
			return err
		}
		r, id, err := request(b)
		if err != nil {
			return err
		}
		if err := t.said(ctx, r, id, b, to); err != nil {
			return err
		}
	}
}

// request reads a request that is followed; of any other it is nil.
func request(b []byte) (r kmsg.Request, id int32, err error) {
	in := kbin.Reader{Src: b[4:]}
	key, version := kmsg.Key(in.Int16()), in.Int16()
	id = in.Int32()
	switch {
	case key == kmsg.SASLHandshake:
		return nil, 0, &wire.Error{Why: "the program logs in by SASL: let it connect without (security.protocol=PLAINTEXT), the broker behind the proxy asks for no login"}
	case key == kmsg.ShareGroupHeartbeat:
		return nil, 0, &wire.Error{Why: "the program reads in a share group, which mqlab cannot follow yet"}
	case !slices.Contains(followed(), key):
		return nil, id, nil
	}
	r = key.Request()
	if version > r.MaxVersion() {
		return nil, id, nil // only ApiVersions: the answer to it names no other that is newer
	}
	r.SetVersion(version)
	in.NullableString() // the client's id
	if r.IsFlexible() {
		kmsg.SkipTags(&in)
	}
	if err := r.ReadFrom(in.Src); err != nil {
		return nil, id, &wire.Error{Why: "a " + key.Name() + " request of the program cannot be read: " + err.Error()}
	}
	return r, id, nil
}

// published tells the watcher of each message.
func (t *tap) published(bodies [][]byte) error {
	for _, body := range bodies {
		if err := t.watch.Published(wire.Publication{Body: body}); err != nil {
			return err
		}
	}
	return nil
}

// said takes a request and sends it on when it may go.
func (t *tap) said(ctx context.Context, r kmsg.Request, id int32, raw []byte, to io.Writer) error {
	var done []commit
	pass := func() error {
		_, err := to.Write(raw)
		if err == nil { // or the program says it again
			t.settle(done)
		}
		return err
	}
	alive := func() error { return nil }
	switch r := r.(type) {
	case *kmsg.ApiVersionsRequest, *kmsg.MetadataRequest, *kmsg.FindCoordinatorRequest, *kmsg.DescribeClusterRequest:
		t.await(id, r)
	case *kmsg.ProduceRequest:
		bodies := t.sends(r)
		if r.TransactionID != nil {
			t.sendsLater(*r.TransactionID, bodies)
			break
		}
		if err := t.published(bodies); err != nil {
			return err
		}
	case *kmsg.FetchRequest:
		t.await(id, r)
		for _, s := range t.reads(r) {
			t.watch.Subscribed(s)
		}
	case *kmsg.JoinGroupRequest:
		t.await(id, r)
		t.joins(r, r.MemberID)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		t.await(id, r)
		t.joins(r, r.MemberID)
	case *kmsg.TxnOffsetCommitRequest:
		t.commitsLater(r)
	case *kmsg.EndTxnRequest:
		var bodies [][]byte
		done, bodies = t.ends(r)
		if err := t.published(bodies); err != nil {
			return err
		}
	case *kmsg.OffsetCommitRequest:
		done = t.commits(r)
		alive = func() error { // the program's own heartbeats wait behind the commit
			h := heartbeat(r)
			t.await(ours, h)
			_, err := to.Write(kmsg.NewRequestFormatter().AppendRequest(nil, h, ours))
			return err
		}
	}
	ds := t.below(done)
	if len(ds) == 0 {
		return pass()
	}
	return wire.Meanwhile(beat, alive, func() error { return t.watch.Acknowledged(ctx, ds, pass) })
}

// await remembers a request whose answer is to be read.
func (t *tap) await(id int32, r kmsg.Request) {
	t.asking.Lock()
	defer t.asking.Unlock()
	t.asked[id] = r
}

func (t *tap) answered(id int32) kmsg.Request {
	t.asking.Lock()
	defer t.asking.Unlock()
	r := t.asked[id]
	delete(t.asked, id)
	return r
}

// FromBroker follows what the broker answers.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		b, err := frame(from)
		if err != nil {
			return err
		}
		id := int32(binary.BigEndian.Uint32(b[4:]))
		if r := t.answered(id); id == ours {
			continue
		} else if r != nil {
			if b, err = t.answer(ctx, r, b); err != nil {
				return err
			}
		}
		if _, err := to.Write(b); err != nil {
			return err
		}
	}
}

// read reads an answer and returns what stands before it.
func read(a kmsg.Response, b []byte) (head []byte, err error) {
	in := kbin.Reader{Src: b[8:]}
	if a.IsFlexible() && a.Key() != int16(kmsg.ApiVersions) { // whose answer an old client must be able to read
		kmsg.SkipTags(&in)
	}
	return b[:len(b)-len(in.Src)], a.ReadFrom(in.Src)
}

// answer reads the answer to r and returns what the program gets.
func (t *tap) answer(ctx context.Context, r kmsg.Request, b []byte) ([]byte, error) {
	a := r.ResponseKind()
	head, err := read(a, b)
	if err != nil {
		return b, nil // a refusal can be in an older version's form
	}
	switch a := a.(type) {
	case *kmsg.FetchResponse:
		for _, d := range t.brings(r.(*kmsg.FetchRequest), a) {
			if err := t.watch.Delivered(ctx, d); err != nil {
				return nil, err
			}
		}
		return b, nil
	case *kmsg.JoinGroupResponse:
		t.joins(r, a.MemberID)
		if a.ErrorCode == 0 && a.LeaderID != a.MemberID { // it shares the topics, and may get no partition
			for _, s := range wants(r.(*kmsg.JoinGroupRequest)) {
				t.watch.Subscribed(s)
			}
		}
		return b, nil
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if a.MemberID != nil {
			t.joins(r, *a.MemberID)
		}
		return b, nil
	case *kmsg.ApiVersionsResponse:
		if a.ErrorCode != 0 {
			return b, nil
		}
		for i, k := range a.ApiKeys {
			if key := kmsg.Key(k.ApiKey); slices.Contains(followed(), key) {
				a.ApiKeys[i].MaxVersion = min(k.MaxVersion, key.Request().MaxVersion())
			}
		}
	case *kmsg.MetadataResponse:
		if len(a.Brokers) > 1 {
			return nil, &wire.Error{Why: "the Kafka cluster has several brokers, and the proxy can stand before one only"}
		}
		t.learns(a)
		for i := range a.Brokers {
			err = errors.Join(err, t.lead(&a.Brokers[i].Host, &a.Brokers[i].Port))
		}
	case *kmsg.DescribeClusterResponse:
		for i := range a.Brokers {
			err = errors.Join(err, t.lead(&a.Brokers[i].Host, &a.Brokers[i].Port))
		}
	case *kmsg.FindCoordinatorResponse: // before version 4 one, then several
		if a.ErrorCode == 0 {
			err = errors.Join(err, t.lead(&a.Host, &a.Port))
		}
		for i := range a.Coordinators {
			if a.Coordinators[i].ErrorCode == 0 {
				err = errors.Join(err, t.lead(&a.Coordinators[i].Host, &a.Coordinators[i].Port))
			}
		}
	}
	if err != nil {
		return nil, err
	}
	out := a.AppendTo(slices.Clone(head))
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	return out, nil
}

// lead turns a broker's address into the one that leads there through the proxy.
func (t *tap) lead(to *string, port *int32) error {
	way, err := t.way(net.JoinHostPort(*to, strconv.Itoa(int(*port))))
	*to, *port = host, int32(way)
	return err
}
