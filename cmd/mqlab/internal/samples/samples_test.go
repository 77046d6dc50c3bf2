package samples

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/internal/textfile"
)

const (
	kcat       = `{"topic":"orders","offset":4,"headers":["a","1","a",null],"key":"k","payload":"\u0000` + "\xff\xc3" + `\né"}` + "\n"
	management = `[{"payload_bytes":2,"exchange":"events","routing_key":"a.b","payload":"AP8=","payload_encoding":"base64",
 "properties":{"message_id":"7","user_id":"app","delivery_mode":2,"headers":{"n":9007199254740993,"x":"Not UTF-8, base64 is: /w=="}}}]`
	own = "messages:\n  - to: orders\n    headers:\n      - {name: n, value: 3, type: int8}\n    body: x\n"
)

func read(text string) (File, error) { return parse(textfile.Of("f", []byte(text))) }

func TestFormats(t *testing.T) {
	for text, want := range map[string]message.Sample{
		kcat: {To: "orders", Key: "k", BodyBase64: "AP/DCsOp", Headers: []message.Field{{Name: "a", Value: "1"}, {Name: "a", Type: "void"}}},
		management: {
			Route: message.Route{Exchange: "events", RoutingKey: "a.b"}, BodyBase64: "AP8=",
			Properties: []message.Field{{Name: "delivery-mode", Value: "2"}, {Name: "message-id", Value: "7"}},
			Headers:    []message.Field{{Name: "n", Value: "9007199254740993", Type: "json"}, {Name: "x", Value: "/w==", Type: "base64"}},
		},
		"% Auto-selecting Consumer mode\n" + `{"topic":"t","payload":"100%"}` + "\n% Reached end of topic t [0] at offset 1\n": {To: "t", Body: "100%"},

		own: {To: "orders", Body: "x", Headers: []message.Field{{Name: "n", Value: "3", Type: "int8"}}},

		`{"topic":"t","key":null,"payload":null}`: {To: "t", Tombstone: true},
	} {
		for _, saved := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")} {
			got, err := read(saved)
			if diff := cmp.Diff([]message.Sample{want}, got.Messages); diff != "" || err != nil {
				t.Errorf("%q: %v\n%s", saved, err, diff)
			}
		}
	}
}

func TestMistakesHaveTheirPlace(t *testing.T) {
	for _, c := range [][2]string{
		{kcat + `{"topic": x}`, "f:2:11: invalid JSON"},
		{`{"topic":"t","payload":{"id":1}}`, `f:1:24: "payload" must be a string`},
		{strings.ToValidUTF8(kcat, "\ufffd"), "has replaced binary bytes"},
		{strings.Replace(management, ":2,", ":9,", 1), "only 2 of its 9 bytes"},
		{`{"topic":"t","payload":null,"payload_error":"no schema"}`, "f:1:45: kcat could not decode the payload"},
		{`{"id": 1}`, "--message @FILE"},
		{strings.Replace(own, "3", "300", 1), `f:4:10: header "n": "300" is no int8`},
		{strings.Replace(own, "body: x", "body-base64: a!", 1), "f:5:18: body-base64"},
		{strings.Repeat(kcat, MostMessages+1), "the limit"},
		{"", "no message"},
	} {
		if _, err := read(c[0]); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.200q: got %v, want %s", c[0], err, c[1])
		}
	}
}

var pieces = strings.Split("a,0,1e3,null,~, ,  ,\t,\n,\r,\r\n,',\",\\,#, #,: ,- ,{,},[,],&,*,|,---,é,\u00a0,\u2028,\ufeff,\U000e0001,😀,\xff", ",")

func TestBytesSurviveTheFile(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := func() (s string) {
		for range r.IntN(6) {
			s += pieces[r.IntN(len(pieces))]
		}
		return s
	}
	for range 3000 {
		key, body, header := text(), text(), text()
		s := message.New("", []byte(key), []byte(body))
		s.Headers = []message.Field{message.FieldOf("h", header)}
		file := File{Messages: []message.Sample{s}}.Text()
		got, err := read(file)
		if err != nil {
			t.Fatalf("%v\n%s", err, file)
		}
		if m := got.Messages[0]; m.RawKey() != key || string(m.RawBody()) != body || string(m.Headers[0].Bytes()) != header {
			t.Fatalf("got %+v from\n%s", m, file)
		}
	}
}

func TestDamageIsReadOrRefused(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for i := range 3000 {
		text := []string{kcat, management, own}[i%3]
		at := r.IntN(len(text))
		text = text[:at] + pieces[r.IntN(len(pieces))] + text[min(len(text), at+r.IntN(8)):]
		if _, err := read(text); err != nil && !strings.HasPrefix(err.Error(), "f") {
			t.Fatalf("%q: the error does not name the file: %v", text, err)
		}
	}
}
