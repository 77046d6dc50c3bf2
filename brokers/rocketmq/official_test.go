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
	o.Process.Kill() //nolint:errcheck // the process may have exited
	o.Wait()         //nolint:errcheck // the process was killed
}

// TestOfficialClient subscribes two members of a group to different tags. Like the
// driver, the official client then loses a member's messages. After the other member
// leaves, the client receives the next message and writes a trace that Ask can read.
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
	t.Cleanup(func() { (Driver{}).Remove(context.Background(), at, d) }) //nolint:errcheck // test cleanup
	classes := t.TempDir()
	if said, err := exec.CommandContext(t.Context(), "javac", "-cp", jars[0]+"/*", "-d", classes, "testdata/Reader.java").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	read := func(instance, tag string) *official {
		t.Helper()
		n, dir := onWire(d), t.TempDir()
		o := &official{exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Duser.home="+dir, "-cp", classes+":"+jars[0]+"/*", "Reader", //nolint:noctx // end kills the process
			at.URL().Host, n.group, instance, n.topic, tag, n.trace), filepath.Join(dir, "out")}
		out, err := os.Create(o.out)
		if err != nil {
			t.Fatal(err)
		}
		defer out.Close() //nolint:errcheck // the child has its own descriptor
		o.Stdout, o.Stderr = out, out
		if err := o.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(o.end)
		return o
	}
	// until waits for a number of findings with a value.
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
	defer i.Close()                                                 //nolint:errcheck // never fails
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

// eventually polls for an asynchronous client action.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(3 * time.Minute); !holds(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("timed out waiting: %s", what)
		}
	}
}
