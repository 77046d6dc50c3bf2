package tap

import (
	"encoding/binary"
	"io"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
)

// largest bounds a frame, in bytes. A broker takes requests of up to 100 MB by default.
const largest = 128 << 20

// followed lists the requests that the tap reads, with their responses. Other requests pass unread.
func followed() []kmsg.Key {
	return []kmsg.Key{kmsg.ApiVersions, kmsg.Metadata, kmsg.FindCoordinator, kmsg.DescribeCluster, kmsg.SASLHandshake, kmsg.SASLAuthenticate,
		kmsg.JoinGroup, kmsg.SyncGroup, kmsg.LeaveGroup, kmsg.ConsumerGroupHeartbeat, kmsg.StreamsGroupHeartbeat,
		kmsg.OffsetFetch, kmsg.ListOffsets, kmsg.Fetch, kmsg.OffsetCommit,
		kmsg.InitProducerID, kmsg.Produce, kmsg.TxnOffsetCommit, kmsg.EndTxn}
}

// greets reports whether the bytes begin with a whole request that a client may send first.
// PostgreSQL's start-up message resembles a Metadata request, but its length counts four bytes more.
func greets(first []byte) bool {
	whole := kbin.Reader{Src: first}
	in := kbin.Reader{Src: whole.Bytes()}
	key, version := kmsg.Key(in.Int16()), in.Uint16()
	in.Int32()          // the correlation ID
	in.NullableString() // the client's ID
	opens := slices.Contains([]kmsg.Key{kmsg.ApiVersions, kmsg.Metadata, kmsg.FindCoordinator, kmsg.SASLHandshake}, key)
	return in.Ok() && opens && version <= math.MaxInt8
}

// frame reads a request or a response, including its length.
func frame(from io.Reader) ([]byte, error) {
	head := make([]byte, 4)
	if _, err := io.ReadFull(from, head); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head)
	if n < 4 || n > largest {
		return nil, &wire.Error{Why: "the program does not speak Kafka's protocol"}
	}
	b := append(head, make([]byte, n)...)
	_, err := io.ReadFull(from, b[4:])
	return b, err
}

// request reads a followed request and returns the bytes before its body. r is nil for other requests.
func request(b []byte) (r kmsg.Request, head []byte, err error) {
	in := kbin.Reader{Src: b[4:]}
	key, version := kmsg.Key(in.Int16()), in.Int16()
	in.Int32() // the correlation ID
	switch {
	case key == kmsg.ShareGroupHeartbeat:
		return nil, nil, &wire.Error{Why: "the program reads in a share group, which mqlab cannot follow yet"}
	case !slices.Contains(followed(), key):
		return nil, nil, nil
	}
	r = key.Request()
	if version > r.MaxVersion() {
		return nil, nil, nil // only ApiVersions can be too new; see limitVersions
	}
	r.SetVersion(version)
	in.NullableString() // the client's id
	if r.IsFlexible() {
		kmsg.SkipTags(&in)
	}
	if err := r.ReadFrom(in.Src); err != nil {
		return nil, nil, &wire.Error{Why: "a " + key.Name() + " request of the program cannot be read: " + err.Error()}
	}
	return r, b[:len(b)-len(in.Src)], nil
}

// read decodes a response and returns the bytes before its body.
func read(a kmsg.Response, b []byte) (head []byte, err error) {
	in := kbin.Reader{Src: b[8:]}
	if a.IsFlexible() && a.Key() != int16(kmsg.ApiVersions) { // an old client must be able to read that response
		kmsg.SkipTags(&in)
	}
	return b[:len(b)-len(in.Src)], a.ReadFrom(in.Src)
}

// rewritten returns a frame with a changed body.
func rewritten(head []byte, body interface{ AppendTo([]byte) []byte }) []byte {
	out := body.AppendTo(slices.Clone(head))
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	return out
}

// response returns the frame that answers a raw request.
func response(request []byte, a kmsg.Response) []byte {
	head := append(make([]byte, 4), request[8:12]...) // the length and the correlation ID
	if a.IsFlexible() {
		head = append(head, 0) // no tags
	}
	return rewritten(head, a)
}

// upgrade raises the version of an old commit in r and in its head, and reports whether it has
// done so. Sarama 1.40 commits with version 1, which Kafka 4 refuses. The response is the same.
func upgrade(r kmsg.Request, head []byte) bool {
	const oldest = 2
	commit, ok := r.(*kmsg.OffsetCommitRequest)
	if !ok || commit.Version >= oldest {
		return false
	}
	commit.Version = oldest
	binary.BigEndian.PutUint16(head[6:], oldest)
	return true
}
