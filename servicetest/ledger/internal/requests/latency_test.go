package requests

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestAHandshakeLastsUntilItsAnswer(t *testing.T) {
	connect := moment.Moment{Verb: moment.Send, Target: "127.0.0.1:4222", Connection: "socket:[1]"}
	for name, end := range map[string]func(*Decoder){
		"an answer":     func(d *Decoder) { d.Answer(connect, []byte("PONG\r\n")) },
		"a poll":        func(d *Decoder) { d.NotePoll(connect) },
		"a silent peer": func(*Decoder) { time.Sleep(timing.LongestHandshake) }, // in fake time
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := (&Test{
					Clock: timing.System{}, Matcher: probe.NewMatcher(new(scenario.Scenario)),
					Mentioned:  func([]byte, string) []string { return nil },
					InBaseline: func() bool { return false }, Sent: func() int { return 0 },
				}).NewDecoder()
				d.Answer(connect, []byte("INFO {}\r\n"))
				for _, write := range []string{"CONNECT {}\r\n", "PING\r\n"} {
					if d.Describe(connect, []byte(write)); !d.Handshaking() {
						t.Fatalf("%q is no part of the handshake", write)
					}
				}
				if end(&d); d.Handshaking() {
					t.Error("the handshake goes on")
				}
				if d.Describe(connect, []byte("SUB orders 1\r\n")); d.Handshaking() {
					t.Error("the next request begins another handshake")
				}
			})
		})
	}
}
