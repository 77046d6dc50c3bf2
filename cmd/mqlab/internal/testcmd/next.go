package testcmd

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// nextFlag holds the later messages of a life cycle. On the command line each is a text, and in the configuration
// file it may be a mapping.
type nextFlag []scenario.Next

func (*nextFlag) Type() string               { return "stringArray" }
func (n *nextFlag) String() string           { return strings.Join(n.GetSlice(), " ") }
func (n *nextFlag) Append(text string) error { return n.Set(text) }

func (n *nextFlag) Set(text string) error {
	*n = append(*n, scenario.Next{Message: text})
	return nil
}

func (n *nextFlag) Replace(texts []string) error {
	*n = nil
	for _, text := range texts {
		*n = append(*n, scenario.Next{Message: text})
	}
	return nil
}

func (n *nextFlag) GetSlice() (texts []string) {
	for _, next := range *n {
		texts = append(texts, next.Message)
	}
	return texts
}

// nextKeys lists the keys of a mapping. They are named after the flags for the first message.
func nextKeys() []string {
	return []string{"message", "queue", "topic", "header", "request", "send", "exchange", "routing-key", "tag"}
}

// readNext reads the key next of a test.
func readNext(value source.Node, wrong *source.Mistakes) (all nextFlag) {
	items := value.Items
	if value.Kind != source.List {
		items = []source.Node{value}
	}
	const mostRead = 100 // far more than a test may have, so the check of the test still refuses the list
	for _, item := range items[:min(len(items), mostRead)] {
		var own testFlags
		flags := own.flags()
		if item.Scalar() {
			own.message = item.Text
		}
		for _, e := range item.Entries {
			if !slices.Contains(nextKeys(), e.Key) {
				wrong.At(e.Place, "next: an entry has the keys %s, not %q; put quotes around JSON", strings.Join(nextKeys(), ", "), e.Key)
				break
			}
			own.take(flags, e, wrong)
		}
		all = append(all, scenario.Next{
			Message: own.message, Headers: own.headers, Queue: own.queue, Topic: own.topic, Request: own.request, Send: own.send, Route: own.route,
		})
	}
	return all
}

// completeNext does for the later messages what readMessage has done for the first.
func (f *testFlags) completeNext(replace func(string) string) (err error) {
	f.next = slices.Clone(f.next)
	for i := range f.next {
		n := &f.next[i]
		*n = f.commandOf(*n)
		if n.Message, err = f.bodyOf(n.Message); err != nil {
			return exit.Usagef("--next: %w", err)
		}
		var body scenario.Scenario
		body.SetMessage(replace(n.Message))
		n.Message, n.Base64, n.Request, n.Headers = body.Message, n.Base64 || body.Base64, replace(n.Request), slices.Clone(n.Headers)
		for j, header := range n.Headers {
			n.Headers[j] = httpHeader.ReplaceAllString(replace(header), "$1=")
		}
	}
	return nil
}

// commandOf takes a bare text for a request if it is a method and a URL, and for a command if a command sends the first message.
func (f *testFlags) commandOf(n scenario.Next) scenario.Next {
	_, address, isRequest := scenario.ShortRequest(n.Message)
	switch _, _, short := scenario.ShortRequest(f.request); {
	case n.Queue+n.Topic+n.Request+n.Send != "", n.Headers != nil:
	case isRequest && strings.HasPrefix(address, "http"):
		return scenario.Next{Request: n.Message}
	case f.send != "":
		return scenario.Next{Send: n.Message}
	case f.request != "" && !short:
		return scenario.Next{Request: n.Message}
	}
	return n
}
