package run

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/sandbox/store"
)

// upkeepOf takes the commands of process 4711. Those after "job: " mention a job, and those after "busy: " do not.
func upkeepOf(commands ...string) *upkeep {
	u := new(upkeep)
	for _, command := range commands {
		var m moment.Moment
		command, mentions := strings.CutPrefix(command, "job: ")
		command, busy := strings.CutPrefix(command, "busy: ")
		if mentions {
			m.Numbers = []string{"1"}
		}
		words := strings.Fields(command)
		u.note(writer{instance: 1, pid: 4711, idle: !busy && !mentions}, m, []operation.Operation{{Text: words[0], Args: words[1:]}})
	}
	return u
}

func TestOnlyACounterThatGetsNothingAgainAndAgainIsATally(t *testing.T) {
	u := upkeepOf("INCRBY done 0", "INCRBY done 3", "INCRBY done 0",
		"INCRBY created 0", "busy: INCRBY created 0", "INCRBY late 1", "INCRBY late 1", "SET sum 0", "SET sum 0")
	if got := u.tallies(); !slices.Equal(got, []string{"done"}) {
		t.Errorf("the tallies are %q", got)
	}
}

func TestAHeartbeatNamesItsProcessAndNoJob(t *testing.T) {
	u := upkeepOf("HSET host:4711:a beat 1", "busy: HSET host:4711:a beat 2", "SET leader 4711", "SET item:47110 1",
		"busy: INCR count:4711", "EXPIRE done:4711 60", "job: RPUSH done:4711 order-1", "EXPIRE done:4711 60")
	for key, want := range map[string]bool{"host:4711:a": true, "leader": false, "item:47110": false, "count:4711": false, "done:4711": false} {
		for _, expires := range []bool{true, false} {
			row := store.Row{Values: map[string]string{"key": key}, Expires: expires}
			if got := u.isHeartbeat(row); got != (want && expires) {
				t.Errorf("%s, with the expiry %t: got %t", key, expires, got)
			}
		}
	}
}
