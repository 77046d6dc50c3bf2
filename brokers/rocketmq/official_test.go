package rocketmq

import (
	"context"
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/brokertest"
)

// official is a run of testdata/Reader.java, which reads with the official client.
type official struct {
	*exec.Cmd
	out string // the file with its output
}

func (o *official) end() {
	o.Process.Kill() //nolint:errcheck // it may have ended
	o.Wait()         //nolint:errcheck // it was killed
}

// TestOfficialClient has two members of a group subscribe to different tags: the official
// client loses what one of them wants, as ours does. When the other has gone, it gets the
// next message, and writes a trace that the tools read.
func TestOfficialClient(t *testing.T) {
	at := brokertest.RealBroker(t, Driver{})
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	jars, err := filepath.Glob(filepath.Join(cache, "mqlab", "rocketmq-*", "lib"))
	if err != nil || len(jars) == 0 {
		t.Skip("the client is not installed: mqlab broker install rocketmq, as scripts/test.sh does")
	}
	d := brokers.Destination{Topic: "official", Suffix: rand.Text(), Settings: brokers.Settings{"trace": "true"}}
	if err := (Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { (Driver{}).Remove(context.Background(), at, d) }) //nolint:errcheck // the broker goes with the tests
	classes := t.TempDir()
	if said, err := exec.CommandContext(t.Context(), "javac", "-cp", jars[0]+"/*", "-d", classes, "testdata/Reader.java").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	read := func(instance, tag string) *official {
		t.Helper()
		n, dir := onWire(d), t.TempDir()
		o := &official{exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.home="+dir, "-cp", classes+":"+jars[0]+"/*", "Reader", //nolint:noctx // end does it
			at.URL().Host, n.group, instance, n.topic, tag, n.trace), filepath.Join(dir, "out")}
		out, err := os.Create(o.out)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close() //nolint:errcheck // it has a copy
		o.Stdout, o.Stderr = out, out
		if err := o.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(o.end)
		return o
	}
	// until waits for so many findings with a value.
	until := func(want int, word, value string) {
		t.Helper()
		eventually(t, word+" "+value, func() bool {
			found, err := (Driver{}).Ask(t.Context(), at, d, []string{"k"})
			if err != nil {
				t.Fatal(err)
			}
			found = slices.DeleteFunc(found, func(f brokers.Finding) bool {
				return f.Word != word || !slices.ContainsFunc(f.Fields, func(f brokers.Field) bool { return f.Value == value })
			})
			return len(found) == want
		})
	}
	a := read("a", "other") // the first name gets the only queue
	until(1, brokers.Member, d.Readers())
	b := read("b", "mine")
	until(1, brokers.Subscribes, "mine")
	publish(t, at, d, brokers.Message{ID: "m1", Key: "k", Type: "mine"})
	i, err := (Driver{}).OpenInspector(t.Context(), at)
	if err != nil {
		t.Fatal(err)
	}
	defer i.Close()                                                 //nolint:errcheck // it never fails
	eventually(t, "the group has passed the message", func() bool { // the client notices after a pull that waits for 20 s
		s, err := i.State(t.Context(), d)
		return err == nil && s.Left == 0
	})
	a.end()
	until(1, brokers.Member, d.Readers())
	publish(t, at, d, brokers.Message{ID: "m2", Key: "k", Type: "mine"})
	until(1, brokers.Traced, handled)
	for o, want := range map[*official]int{a: 0, b: 1} {
		text, err := os.ReadFile(o.out)
		if got := strings.Count(string(text), "read k\n"); err != nil || got != want {
			t.Errorf("%s read %d message(s), want %d, %v", o.Args, got, want, err)
		}
	}
}

// eventually waits for something that a client does in its own time.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: it does not come", what)
		}
	}
}
