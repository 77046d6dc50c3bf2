// Package tap follows Kafka's protocol for the proxy.
package tap

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/gate/wire"
)

const (
	// beat is how often the tap sends a heartbeat for a member whose commit is held.
	beat = 2 * time.Second
	// ours is the correlation ID of the tap's own requests. The program counts from 0.
	ours = -1
)

// tap follows one connection.
type tap struct {
	*program
	watch     wire.Watcher
	broker    *url.URL
	way       wire.Through
	announced map[string]bool // topics that were reported as subscribed
	consumes  atomic.Bool

	asking sync.Mutex
	asked  map[int32]kmsg.Request // followed requests without a response, by correlation ID
}

// FromProgram follows the requests.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	for {
		b, err := frame(from)
		if err != nil {
			return err
		}
		r, head, err := request(b)
		if err != nil {
			return err
		}
		t.note(r)
		if t.shorten(r) || upgrade(r, head) {
			b = rewritten(head, r)
		}
		if err := t.forward(ctx, r, b, to); err != nil {
			return err
		}
	}
}

// note follows the requests that are no moments.
func (t *tap) note(r kmsg.Request) {
	switch r := r.(type) {
	case *kmsg.FetchRequest:
		t.consumes.Store(true)
		for _, s := range t.fetching(r) {
			t.watch.Subscribed(s)
		}
	case *kmsg.JoinGroupRequest:
		t.join(r, r.MemberID)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		t.join(r, r.MemberID)
	case *kmsg.StreamsGroupHeartbeatRequest:
		t.join(r, r.MemberID)
	case *kmsg.OffsetCommitRequest, *kmsg.EndTxnRequest:
		t.consumes.Store(true)
	case *kmsg.ListOffsetsRequest:
		t.lookUp(r)
	case *kmsg.InitProducerIDRequest:
		wire.MayPublish(t.watch, "")
	}
}

// Uninvolved keeps a cut away from the program's producers. With a single broker, a client that
// loses every connection takes the whole cluster for gone, which is a different fault.
func (t *tap) Uninvolved() bool { return !t.consumes.Load() }

// forward sends a request to the broker when the watcher allows it.
func (t *tap) forward(ctx context.Context, r kmsg.Request, raw []byte, to io.Writer) error {
	e := t.effectOf(r)
	acked := t.offsets.Below(e.commits...)
	pass := func() error {
		t.await(r, raw)
		if _, err := to.Write(raw); err != nil {
			return err
		}
		t.offsets.Commit(acked)
		t.apply(e)
		return nil
	}
	alive := func() (err error) {
		if commit, ok := r.(*kmsg.OffsetCommitRequest); ok { // the program's heartbeats wait behind the commit
			_, err = to.Write(kmsg.NewRequestFormatter().AppendRequest(nil, heartbeat(commit), ours))
		}
		return err
	}
	return wire.Meanwhile(beat, alive, func() error { return wire.Forward(ctx, t.watch, acked, e.sent, pass) })
}

// await remembers a followed request that gets a response.
func (t *tap) await(r kmsg.Request, raw []byte) {
	produce, ok := r.(*kmsg.ProduceRequest)
	oneWay := ok && produce.Acks == 0
	if r == nil || oneWay {
		return
	}
	t.asking.Lock()
	defer t.asking.Unlock()
	t.asked[int32(binary.BigEndian.Uint32(raw[8:]))] = r
}

func (t *tap) answered(id int32) kmsg.Request {
	t.asking.Lock()
	defer t.asking.Unlock()
	r := t.asked[id]
	delete(t.asked, id)
	return r
}

// Leave keeps the connection open for unanswered requests. The broker would refuse a commit
// that it handles after the member has left.
func (t *tap) Leave(io.Writer) bool { return t.unanswered() }

// unanswered reports whether a response is due. Requests that the broker may hold for long do not count.
func (t *tap) unanswered() bool {
	t.asking.Lock()
	defer t.asking.Unlock()
	for _, r := range t.asked {
		switch r := r.(type) {
		case *kmsg.FetchRequest:
		case *kmsg.JoinGroupRequest:
			if r.MemberID == "" { // only the response names the member
				return true
			}
		default:
			return true
		}
	}
	return false
}

// FromBroker follows the responses.
func (t *tap) FromBroker(ctx context.Context, from io.Reader, to io.Writer) error {
	for ctx.Err() == nil || t.unanswered() {
		b, err := frame(from)
		if err != nil {
			return err
		}
		id := int32(binary.BigEndian.Uint32(b[4:]))
		if id == ours {
			continue
		}
		if r := t.answered(id); r != nil {
			if b, err = t.answer(ctx, r, b); err != nil {
				return err
			}
		}
		if _, err := to.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// answer reads the response to r and returns the bytes for the program.
func (t *tap) answer(ctx context.Context, r kmsg.Request, b []byte) ([]byte, error) {
	a := r.ResponseKind()
	head, err := read(a, b)
	if err != nil {
		return b, nil // a refusal can have the form of an older version
	}
	switch a := a.(type) {
	case *kmsg.FetchResponse:
		err = errors.Join(t.redirect(a), t.fetched(ctx, r.(*kmsg.FetchRequest), a))
	case *kmsg.OffsetFetchResponse:
		t.groupOffsets(r.(*kmsg.OffsetFetchRequest), a)
	case *kmsg.ListOffsetsResponse:
		t.topicOffsets(a)
	case *kmsg.JoinGroupResponse:
		t.joined(r.(*kmsg.JoinGroupRequest), a)
		return b, nil
	case *kmsg.ConsumerGroupHeartbeatResponse:
		t.join(r, *cmp.Or(a.MemberID, new(string)))
		return b, nil
	case *kmsg.ApiVersionsResponse:
		if a.ErrorCode != 0 {
			return b, nil
		}
		limitVersions(a)
	case *kmsg.MetadataResponse:
		t.learnTopics(a)
		err = t.redirect(a)
	case *kmsg.DescribeClusterResponse, *kmsg.FindCoordinatorResponse, *kmsg.ProduceResponse:
		err = t.redirect(a)
	default:
		return b, nil
	}
	return rewritten(head, a), err
}

// limitVersions keeps the program to the versions that the tap can read.
func limitVersions(a *kmsg.ApiVersionsResponse) {
	for i, k := range a.ApiKeys {
		if key := kmsg.Key(k.ApiKey); slices.Contains(followed(), key) {
			a.ApiKeys[i].MaxVersion = min(k.MaxVersion, key.Request().MaxVersion())
		}
	}
}
