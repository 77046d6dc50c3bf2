//go:build linux && (amd64 || arm64)

package tracer

import (
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// Resolvers send several questions at once, and wait for all of the answers.
func TestAnAnswerIsOwedUntilTheLastOfSeveral(t *testing.T) {
	arrived, proceed := make(chan struct{}), make(chan struct{})
	n := newNames(func(name string) bool {
		if name == "slow" {
			close(arrived)
			<-proceed
		}
		return true
	})
	defer n.close()
	n.conf = func() []byte { return nil }
	slow, fast := questionFor(t, "slow."), questionFor(t, "fast.")
	n.expect(time.Now().Add(time.Hour))
	n.tasks.Go(func() { n.answer(upstream{}, slow) })
	<-arrived
	n.answer(upstream{}, fast)
	if !n.owes() {
		t.Error("nothing is owed after the first of two answers")
	}
	close(proceed)
	n.tasks.Wait()
	if n.owes() {
		t.Error("an answer is still owed after the second")
	}
}

func questionFor(t *testing.T, name string) []byte {
	t.Helper()
	question, err := (&dnsmessage.Message{Questions: []dnsmessage.Question{
		{Name: dnsmessage.MustNewName(name), Type: dnsmessage.TypeA, Class: dnsmessage.ClassINET},
	}}).Pack()
	check(t, err)
	return question
}
