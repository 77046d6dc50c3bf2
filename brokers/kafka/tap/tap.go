// Package tap follows Kafka's protocol for the proxy.
package tap

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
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
	watch       wire.Watcher
	broker      *url.URL
	way         wire.Through
	announced   map[string]bool // topics that were reported as subscribed
	unannounced map[string]bool // the other topics that the connection fetches
	consumes    atomic.Bool

	asking sync.Mutex
	asked  map[int32]question // by correlation ID
}

// question is a followed request without a response.
type question struct {
	kmsg.Request
	effect  effect
	refusal []byte // replaces the broker's response; see wire.ErrRefuse
	lost    bool   // see wire.ErrLoseConfirm
}

// FromProgram follows the requests.
func (t *tap) FromProgram(ctx context.Context, from io.Reader, to io.Writer) error {
	defer t.pollers.forget(t)
	for {
		b, err := frame(from)
		if err != nil {
			return err
		}
		r, head, err := request(b)
		if err != nil {
			return err
		}
		t.note(ctx, r)
		if t.shorten(ctx, r) || upgrade(r, head) {
			b = rewritten(head, r)
		}
		if err := t.forward(ctx, r, b, to); err != nil {
			return err
		}
	}
}

// note follows the requests that are no moments.
func (t *tap) note(ctx context.Context, r kmsg.Request) {
	switch r := r.(type) {
	case *kmsg.FetchRequest:
		t.consumes.Store(true)
		for _, s := range t.fetching(ctx, r) {
			t.watch.Subscribed(s)
		}
	case *kmsg.JoinGroupRequest:
		t.join(ctx, r, r.MemberID)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		t.join(ctx, r, r.MemberID)
	case *kmsg.StreamsGroupHeartbeatRequest:
		t.join(ctx, r, r.MemberID)
	case *kmsg.LeaveGroupRequest:
		t.left(ctx, r)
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
	e.tellTransactions(t.watch)
	acked, q := t.offsets.Of(ctx).Below(e.commits...), question{Request: r, effect: e}
	pass := func() error {
		t.await(q, raw)
		t.apply(e) // before the response, which may retract the effect
		if _, err := to.Write(raw); err != nil {
			t.revert(e)
			return err
		}
		t.offsets.Of(ctx).Commit(acked)
		return nil
	}
	alive := func() (err error) {
		if commit, ok := r.(*kmsg.OffsetCommitRequest); ok { // the program's heartbeats wait behind the commit
			_, err = to.Write(kmsg.NewRequestFormatter().AppendRequest(nil, heartbeat(commit), ours))
		}
		return err
	}
	err := wire.Meanwhile(beat, alive, func() error { return wire.Forward(ctx, t.watch, acked, e.sent(), pass) })
	switch {
	case errors.Is(err, wire.ErrLoseConfirm):
		q.lost = true
		return pass()
	case errors.Is(err, wire.ErrRefuse), errors.Is(err, wire.ErrDismiss):
		return t.refuse(r, raw, to)
	}
	return err
}

// refuse sends the broker another request instead of r, so that the responses keep their order.
func (t *tap) refuse(r kmsg.Request, raw []byte, to io.Writer) (err error) {
	if t.await(question{Request: r, refusal: response(raw, refusal(r))}, raw) {
		_, err = to.Write(kmsg.NewRequestFormatter().AppendRequest(nil, t.inPlaceOf(r), correlation(raw)))
	}
	return err
}

// inPlaceOf returns a harmless request, or for a commit the request that removes its member from the group.
func (t *tap) inPlaceOf(r kmsg.Request) kmsg.Request {
	t.mu.Lock()
	defer t.mu.Unlock()
	commit, commits := r.(*kmsg.OffsetCommitRequest)
	if !commits || t.members[commit.MemberID] == nil {
		return &kmsg.ApiVersionsRequest{}
	}
	leave := t.members[commit.MemberID].leave
	delete(t.members, commit.MemberID)
	if kmsg.Key(leave.Key()) == kmsg.LeaveGroup {
		leave.SetVersion(byInstance)
	}
	return leave
}

func correlation(request []byte) int32 { return int32(binary.BigEndian.Uint32(request[8:])) }

// await remembers a followed request, and reports whether the request gets a response.
func (t *tap) await(q question, raw []byte) bool {
	produce, ok := q.Request.(*kmsg.ProduceRequest)
	oneWay := ok && produce.Acks == 0
	if q.Request == nil || oneWay {
		return false
	}
	t.asking.Lock()
	defer t.asking.Unlock()
	t.asked[correlation(raw)] = q
	return true
}

func (t *tap) answered(id int32) question {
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
	for _, q := range t.asked {
		switch r := q.Request.(type) {
		case *kmsg.FetchRequest, *kmsg.SyncGroupRequest, *kmsg.LeaveGroupRequest:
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
		q := t.answered(id)
		if q.refusal != nil {
			b = q.refusal
		} else if q.Request != nil {
			b, err = t.answer(ctx, q, b)
		}
		if q.lost {
			return wire.ErrLoseConfirm
		}
		if err != nil {
			return err
		}
		if _, err := to.Write(b); err != nil {
			return err
		}
	}
	return nil
}

// answer reads the response to q and returns the bytes for the program.
func (t *tap) answer(ctx context.Context, q question, b []byte) ([]byte, error) {
	r, a := q.Request, q.ResponseKind()
	head, err := read(a, b)
	if err != nil {
		return b, nil // a refusal can have the form of an older version
	}
	t.objections(q.effect, a)
	switch a := a.(type) {
	case *kmsg.FetchResponse:
		err = errors.Join(t.redirect(a), t.fetched(ctx, r.(*kmsg.FetchRequest), a))
	case *kmsg.OffsetFetchResponse:
		t.groupOffsets(r.(*kmsg.OffsetFetchRequest), a)
	case *kmsg.ListOffsetsResponse:
		t.topicOffsets(a)
	case *kmsg.JoinGroupResponse:
		t.joined(ctx, r.(*kmsg.JoinGroupRequest), a)
		return b, nil
	case *kmsg.SyncGroupResponse:
		t.unassign(ctx, r.(*kmsg.SyncGroupRequest).Group, a)
		t.synced(ctx, r.(*kmsg.SyncGroupRequest), a)
	case *kmsg.ConsumerGroupHeartbeatResponse:
		t.unassignByID(ctx, r.(*kmsg.ConsumerGroupHeartbeatRequest).Group, a)
		t.reconciled(ctx, r.(*kmsg.ConsumerGroupHeartbeatRequest), a)
	case *kmsg.ApiVersionsResponse:
		if a.ErrorCode != 0 {
			return b, nil
		}
		limitVersions(a)
	case *kmsg.MetadataResponse:
		t.learnTopics(a)
		t.reportUnknown(ctx, a)
		err = t.redirect(a)
	case *kmsg.DescribeClusterResponse, *kmsg.FindCoordinatorResponse, *kmsg.ProduceResponse:
		err = t.redirect(a)
	default:
		return b, nil
	}
	return rewritten(head, a), err
}

func (t *tap) reportUnknown(ctx context.Context, a *kmsg.MetadataResponse) {
	for _, topic := range a.Topics {
		if topic.Topic != nil && topic.ErrorCode == kerr.UnknownTopicOrPartition.Code {
			wire.Mention(ctx, wire.AsksFor, wire.Topic, *topic.Topic) // a client that needs the topic asks again
			wire.Lacks(t.watch, *topic.Topic)
		}
	}
}

// limitVersions keeps the program to the versions that the tap can read.
func limitVersions(a *kmsg.ApiVersionsResponse) {
	for i, k := range a.ApiKeys {
		if key := kmsg.Key(k.ApiKey); slices.Contains(followed(), key) {
			a.ApiKeys[i].MaxVersion = min(k.MaxVersion, key.Request().MaxVersion())
		}
	}
}
