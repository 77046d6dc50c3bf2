package mock

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/moment"
)

const stubs = `{"mappings": [
{"request": {"method": "GET", "urlPathTemplate": "/users/{id}"}, "response": {"jsonBody": {"vip": true}}},
{"request": {"method": "GET", "url": "/users/7?full=1"}, "response": {"status": 403, "body": "no", "headers": {"x-why": ["a", "b"]}}},
{"request": {"urlPattern": "/users/.*"}, "priority": 9, "response": {"base64Body": "AP8="}},
{"request": {"method": "POST", "urlPath": "/pay"}, "response": {"bodyFileName": "paid.json"}}, // or "unpaid"
/* Any path below, such as
   /things/a/b. */ {"request": {"urlPathTemplate": "/things/**"}, "response": {"body": "http://x/*y*/"}}]}`

func inFolder(t *testing.T, text string) {
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", fstest.MapFS{"mappings/a.json": {Data: []byte(text)}, "__files/paid.json": {Data: []byte("1")}}); err != nil {
		t.Fatal(err)
	}
}

func TestMappings(t *testing.T) {
	inFolder(t, "\ufeff"+stubs)
	for _, file := range []string{".", "mappings", "mappings/a.json"} {
		var missed []Miss
		s := &Server{Service: Service{File: file}, Missed: func(m Miss) { missed = append(missed, m) }}
		var err error
		if _, s.Mappings, err = s.Answers(); err != nil {
			t.Fatal(err)
		}
		check := func(method, url, want string) {
			a, _ := s.answer(httptest.NewRequestWithContext(t.Context(), method, url, nil))
			defer a.Body.Close() //nolint:errcheck // in memory
			body, _ := io.ReadAll(a.Body)
			if got := fmt.Sprintf("%d %s %s", a.StatusCode, a.Header["X-Why"], body); !strings.HasPrefix(got, want) {
				t.Errorf("%s: %s %s got %q, want %q", file, method, url, got, want)
			}
		}
		check("GET", "/users/7?x", `200 [] {"vip":true}`)
		check("GET", "/users/7?full=1", "403 [a b] no")
		check("PUT", "/users/7", "200 [] \x00\xff")
		check("GET", "/things/a/b", "200 [] http://x/*y*/")
		check("POST", "/pay", "200 [] 1")
		check("POST", "/pay/order-123", "404")
		if len(missed) != 1 || s.Mappings.add(textfile.Of("", []byte(missed[0].Mapping())), "") != nil {
			t.Fatalf("missed: %v", missed)
		}
		check("POST", "/pay/order-456", "200 [] {}")
	}
}

func TestWrongMappings(t *testing.T) {
	for _, c := range [][3]string{
		{`"status": 403`, `"fixedDelayMilliseconds": -1`, "between 0 and 600000"},
		{"403", "403,", "a.json:3:85: invalid JSON"},
		{"403", "[403,\n]", "a.json:4:1: invalid JSON: invalid character ']'"},
		{`"url"`, "\n<<<<<<< HEAD\n", "invalid JSON: invalid character '<'"},
		{"GET", "GET.", "expected a method"},
		{"403", "4030", "between 200 and 599"},
		{".*", "(?!x)", "a.json:4:28: error parsing regexp"},
		{"paid.json", "../mappings/a.json", "read the body"},
	} {
		inFolder(t, strings.Replace(stubs, c[0], c[1], 1))
		if _, _, err := (Service{File: "mappings/a.json"}).Answers(); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%s: got %v, want %s", c[1], err, c[2])
		}
	}
}

func serverWith(t *testing.T, mappings string) (s *Server, missed *[]Miss) {
	t.Helper()
	missed = new([]Miss)
	s = &Server{Book: &Book{}, Mappings: new(Mappings), Missed: func(m Miss) { *missed = append(*missed, m) }}
	s.Before = func(moment.Moment, []byte) Fault { return None }
	if err := s.Mappings.add(textfile.Of("f", []byte(mappings)), ""); err != nil {
		t.Fatal(err)
	}
	return s, missed
}

func TestAnUnsupportedMappingMattersOnlyIfItIsCalled(t *testing.T) {
	t.Parallel()
	s, missed := serverWith(t, `[{"request": {"url": "/a"}, "response": {}}, {"request": {"url": "/b"}, "scenarioName": "x", "response": {}}]`)
	for _, c := range [][2]string{{"/a", "HTTP/1.1 200"}, {"/b", "HTTP/1.1 404"}} {
		var out bytes.Buffer
		if s.exchange(t.Context(), httptest.NewRequestWithContext(t.Context(), "GET", c[0], nil), &out); !strings.HasPrefix(out.String(), c[1]) {
			t.Errorf("%s gets %q", c[0], out.String())
		}
	}
	if len(*missed) != 1 || !strings.Contains((*missed)[0].Unsupported, `does not support "scenarioName"`) {
		t.Errorf("missed: %+v", *missed)
	}
}

func TestADelayPassesInSkippedTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, _ := serverWith(t, `{"request": {"url": "/a"}, "response": {"fixedDelayMilliseconds": 60000}}`)
		began := time.Now()
		s.Skipped = func() time.Duration { return 9 * time.Since(began) }
		s.exchange(t.Context(), httptest.NewRequestWithContext(t.Context(), "GET", "/a", nil), new(bytes.Buffer))
		if took := time.Since(began); took != 6*time.Second {
			t.Errorf("the answer has taken %s of real time", took)
		}
	})
}

func TestAHugeFileIsRefused(t *testing.T) {
	inFolder(t, stubs)
	if err := os.Truncate("__files/paid.json", 3<<30); err != nil {
		t.Fatal(err)
	}
	for _, file := range []string{"__files/paid.json", "mappings"} {
		if _, _, err := (Service{File: file}).Answers(); !strings.Contains(fmt.Sprint(err), "which is the limit") {
			t.Errorf("%s: got %v", file, err)
		}
	}
}

func TestABodyIsNoMapping(t *testing.T) {
	for _, body := range []string{"", "ok", "7", `{"request": {"id": 1}, "response": {}}`, `{"mappings": [1]}`} {
		if hasMappings(textfile.Of("", []byte(body))) {
			t.Errorf("%s is taken for mappings", body)
		}
	}
}

func TestDamagedMappingsHaveAPlace(t *testing.T) {
	r, pieces := rand.New(rand.NewPCG(1, 2)), strings.Fields(`" , : { } [ ] null 1 \ "":`)
	for range 2000 {
		at := r.IntN(len(stubs))
		text := stubs[:at] + pieces[r.IntN(len(pieces))] + stubs[min(len(stubs), at+r.IntN(8)):]
		if err := new(Mappings).add(textfile.Of("f", []byte(text)), "none"); err != nil && !strings.HasPrefix(err.Error(), "f:") {
			t.Fatalf("%s: %v", text, err)
		}
	}
}
