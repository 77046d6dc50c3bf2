package tap_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/url"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	server "github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/brokers/wire/remoting"
	"github.com/mqlab/mqlab/observe/wire"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// filters is a wire.Pacer that collects the filters of members that stand by.
type filters struct {
	wire.Unwatched
	told chan string
}

func (filters) Withhold() bool                   { return false }
func (f filters) Subscribed(s wire.Subscription) { f.told <- s.Filter }

// Two instances have the same client ID. Each must find itself at its own place in the sorted list.
func TestNamesakesShareTheQueues(t *testing.T) {
	s := must(server.Open(t.Context(), standin.Options{}))
	defer s.Close() //nolint:errcheck // the test is over
	w := filters{told: make(chan string, 9)}
	p := must(wire.ListenAt(t.Context(), 0, tap.Protocol(), must(url.Parse(s.URL())), w))
	defer p.Close()
	const id = "10.0.0.1@orders"
	ask := func(c net.Conn, f remoting.Frame) *remoting.Frame {
		must(c.Write(frame(t, f)))
		for {
			if a := must(remoting.Read(c)); a.Flag&remoting.Answer != 0 {
				return a
			}
		}
	}
	var instances []net.Conn
	for range 2 {
		e := p.Entrance(w)
		e.Follow(func() bool { return false })
		defer e.Close()
		c := must(net.Dial("tcp", fmt.Sprint("127.0.0.1:", must(e.Port(t.Context(), p.Port())))))
		defer c.Close() //nolint:errcheck // the test is over
		ask(c, remoting.Frame{Code: remoting.Heartbeat, Body: []byte(`{"clientID":"` + id + `","consumerDataSet":[
			{"groupName":"shop","subscriptionDataSet":[{"topic":"orders","subString":"paid||created"}]}]}`)})
		instances = append(instances, c)
	}
	for want, c := range instances {
		var list struct{ ConsumerIDList []string }
		a := ask(c, remoting.Frame{Code: remoting.ConsumerList, Fields: map[string]string{"consumerGroup": "shop"}})
		err := json.Unmarshal(a.Body, &list)
		slices.Sort(list.ConsumerIDList)
		if len(list.ConsumerIDList) != 2 || slices.Index(list.ConsumerIDList, id) != want {
			t.Errorf("instance %d got %q, %v", want, list.ConsumerIDList, err)
		}
	}
	if got := <-w.told; got != "created || paid" {
		t.Errorf("the second member has the filter %q", got)
	}
}
