package tap_test

import (
	"bytes"
	"errors"
	"io"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
)

// frame is a request, or an answer with the same number.
func frame(t *testing.T, f remoting.Frame) []byte {
	t.Helper()
	b, err := f.Append(nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// One conversation: a route whose brokers lie behind the proxy, a pull with two
// messages, and an offset that acknowledges the first, sent again after a cut.
func TestTap(t *testing.T) {
	d := &wiretest.Diary{}
	way := func(server string) (int, error) {
		_, port, _ := strings.Cut(server, ":")
		return strconv.Atoi("1" + port)
	}
	x := tap.Protocol().Tap(d, &url.URL{}, way)
	say := func(f remoting.Frame) {
		t.Helper()
		raw, out := frame(t, f), &bytes.Buffer{}
		if err := x.FromProgram(t.Context(), bytes.NewReader(raw), out); err != io.EOF || !bytes.Equal(out.Bytes(), raw) { //nolint:errorlint // nothing wraps it
			t.Fatalf("%v: %q went on as %q", err, raw, out)
		}
	}
	answer := func(f remoting.Frame) *remoting.Frame {
		t.Helper()
		out := &bytes.Buffer{}
		f.Flag = remoting.Answer
		if err := x.FromBroker(t.Context(), bytes.NewReader(frame(t, f)), out); err != io.EOF { //nolint:errorlint // as above
			t.Fatal(err)
		}
		got, err := remoting.Read(out)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	say(remoting.Frame{Code: remoting.Route, Opaque: 1, Fields: map[string]string{"topic": "orders"}})
	route := answer(remoting.Frame{Opaque: 1, Body: []byte(`{"brokerDatas":[{"brokerAddrs":{0:"10.0.0.1:911"}}]}`)})
	if want := `{"brokerDatas":[{"brokerAddrs":{0:"127.0.0.1:1911"}}]}`; string(route.Body) != want {
		t.Errorf("the route became %s, want %s", route.Body, want)
	}
	at := map[string]string{"consumerGroup": "ledger", "topic": "orders", "queueId": "3", "sysFlag": "2", "commitOffset": "0"}
	say(remoting.Frame{Code: remoting.PullMessage, Opaque: 2, Fields: at})
	host := netip.MustParseAddrPort("10.0.0.1:911")
	var ms []byte
	for i, body := range []string{"a", "b"} {
		m := remoting.Message{Topic: "orders", Queue: 3, Offset: int64(i + 7), BornHost: host, StoreHost: host, Body: []byte(body)}
		ms = m.Append(ms)
	}
	if got := answer(remoting.Frame{Opaque: 2, Body: ms}); !bytes.Equal(got.Body, ms) {
		t.Error("the messages were changed on their way")
	}
	done := remoting.Frame{Code: remoting.UpdateOffset, Flag: remoting.OneWay, Opaque: 3,
		Fields: map[string]string{"consumerGroup": "ledger", "topic": "orders", "queueId": "3", "commitOffset": "8"}}
	_, cut := io.Pipe()
	cut.Close() //nolint:errcheck // it never fails
	if err := x.FromProgram(t.Context(), bytes.NewReader(frame(t, done)), cut); !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
	say(done) // the program says it again on its next connection
	say(done)
	say(remoting.Frame{Code: remoting.SendMessage, Opaque: 4, Body: []byte("c")})
	want := []string{"subscribed to orders by ledger, prefetch 0", "delivered a redelivered= id=", "delivered b redelivered= id=", "acknowledged [a]", "acknowledged [a]", "published c"}
	if diff := cmp.Diff(want, d.Lines()); diff != "" {
		t.Errorf("(-want +got)\n%s", diff)
	}
}

func TestHalfMessageCountsAtItsCommit(t *testing.T) {
	d, p := &wiretest.Diary{}, tap.Protocol()
	var in []byte
	for _, id := range []string{"a", "b", "c"} {
		properties := remoting.FormatProperties(map[string]string{"TRAN_MSG": "true", "UNIQ_KEY": id})
		in = append(in, frame(t, remoting.Frame{Code: remoting.SendMessage, Fields: map[string]string{"properties": properties}, Body: []byte(id)})...)
	}
	for id, decision := range map[string]int{"a": remoting.Rollback, "b": remoting.Commit, "c": 0} {
		in = append(in, frame(t, remoting.Frame{Code: remoting.EndTransaction, Fields: map[string]string{"msgId": id, "commitOrRollback": strconv.Itoa(decision)}})...)
	}
	if err := p.Tap(d, &url.URL{}, nil).FromProgram(t.Context(), bytes.NewReader(in), io.Discard); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	if !slices.Equal(d.Lines(), []string{"published b"}) || p.Undecided() != 1 {
		t.Errorf("%q, %d undecided", d.Lines(), p.Undecided())
	}
}

func TestRefusals(t *testing.T) {
	for first, want := range map[string]string{
		"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n":             "gRPC",
		"\x16\x03\x01\x02\x00\x01\x00\x03\x02h2":       "gRPC",
		"\x16\x03\x01\x02\x00\x01\x00\x03":             "cannot be followed",
		string(frame(t, remoting.Frame{Code: 200050})): "pop mode",
	} {
		err := tap.Protocol().Tap(&wiretest.Diary{}, &url.URL{}, nil).FromProgram(t.Context(), strings.NewReader(first), io.Discard)
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", first, err)
		}
	}
}

func TestAnswersToSends(t *testing.T) {
	d := &wiretest.Diary{Faults: map[string]error{"a": wire.ErrRefuse, "d": wire.ErrLoseConfirm}}
	x := tap.Protocol().Tap(d, &url.URL{}, nil)
	var in, answers []byte
	for i, body := range []string{"a", "b", "c", "d"} {
		send := remoting.Frame{Code: remoting.SendMessage, Opaque: int32(i), Body: []byte(body)}
		answer := remoting.Frame{Flag: remoting.Answer, Opaque: int32(i)}
		switch body {
		case "b":
			answer.Code, answer.Remark = remoting.TopicMissing, "no topic"
		case "c":
			send.Flag = remoting.OneWay
		}
		in, answers = append(in, frame(t, send)...), append(answers, frame(t, answer)...)
	}
	var broker, program bytes.Buffer
	if err := x.FromProgram(t.Context(), bytes.NewReader(in), &broker); !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	if err := x.FromBroker(t.Context(), bytes.NewReader(answers), &program); !errors.Is(err, wire.ErrLoseConfirm) {
		t.Errorf("the connection goes on: %v", err)
	}
	if f, err := remoting.Read(&broker); err != nil || f.Code == remoting.SendMessage {
		t.Errorf("the broker got the refused message: %v", err)
	}
	if f, err := remoting.Read(&program); err != nil || f.Code != remoting.IllegalMessage {
		t.Errorf("the program got %+v: %v", f, err)
	}
	sent, want := d.Sent(), []string{"not taken b to : no topic"}
	if sent[1].Unconfirmed || !sent[2].Unconfirmed || !slices.Equal(d.Lines()[4:], want) {
		t.Errorf("%+v, %q", sent, d.Lines())
	}
}
