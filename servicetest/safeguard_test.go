//go:build linux && (amd64 || arm64)

package servicetest

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// execute runs a statement in the program's database.
func execute(format string, args ...any) error {
	return probe.Write(context.Background(), os.Getenv("DATABASE")+": "+fmt.Sprintf(format, args...))
}

// databaseWorkers use the database that the variable DATABASE names.
var databaseWorkers = map[string]func(jobQueue){
	"worker-expires-sessions": func(q jobQueue) {
		go every(10*time.Minute, func() { check(execute("DELETE FROM sessions WHERE expires < %d", time.Now().Unix())) })
		q.each(q.acking(func(id string) error {
			return execute("BEGIN; UPDATE totals SET n = n + 1; INSERT INTO done VALUES ('%s') ON CONFLICT DO NOTHING; COMMIT", id)
		}))
	},
	"worker-meets-a-slow-server": func(q jobQueue) {
		jobs := 0
		q.each(q.acking(func(id string) error {
			if jobs++; jobs == 2 { // amid the first batch
				check(execute("SELECT pg_sleep(3)"))
			}
			return tryStore(id)
		}))
	},
	"worker-leases-in-a-function": func(q jobQueue) {
		q.lease = time.Second
		q.each(q.acking(func(id string) error {
			if err := execute("SELECT lease('%s')", id); err != nil {
				return err
			}
			return tryStore(id)
		}))
	},
}

func TestSkippedTimeDestroysNoReachedData(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		due                 time.Duration // of the user's session; 0: there is none
		disposable, averted bool
		left                int
	}{
		"valid row":  {due: 30 * time.Minute, averted: true, left: 1},
		"disposable": {due: 30 * time.Minute, disposable: true},
		"no row":     {},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newWorkerTest(t, "worker-expires-sessions")
			at := databasetest.Open(t, "postgres").Address
			schema := "CREATE TABLE done (id text PRIMARY KEY); CREATE TABLE totals AS SELECT 0 AS n; CREATE TABLE sessions (expires bigint)"
			if c.due > 0 {
				schema += fmt.Sprintf("; INSERT INTO sessions VALUES (%d)", time.Now().Add(c.due).Unix())
			}
			succeed(t, probe.Write(t.Context(), at+": "+schema))
			settings := test.Lab.Scenario.Test
			settings.Env, settings.Probe = append(settings.Env, "DATABASE="+at), at+": SELECT id FROM done"
			settings.Reach = probe.Addresses(need(scenario.ParseProbe(settings.Probe))(t))
			settings.Disposable, test.Setup.Choice.Dry = c.disposable, true

			h := expect(t, test, safe).History
			left := need(probe.Read(t.Context(), need(scenario.ParseProbe(at+": SELECT * FROM sessions"))(t)))(t)
			if len(left) != c.left || strings.Contains(h.Course.Averted, "sessions") != c.averted || h.Profile.Clock.Skips == c.averted {
				t.Errorf("%d rows are left; averted %q; the clock is %+v", len(left), h.Course.Averted, h.Profile.Clock)
			}
		})
	}
}

func TestHiddenLeaseOnAServersClockIsNoLoss(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newWorkerTest(t, "worker-leases-in-a-function")
	at := databasetest.Open(t, "postgres").Address
	succeed(t, probe.Write(t.Context(), at+`: CREATE TABLE leases (id text PRIMARY KEY, until timestamptz);
		CREATE FUNCTION lease(job text) RETURNS void LANGUAGE sql AS $$
			DELETE FROM leases WHERE until < now(); INSERT INTO leases VALUES (job, now() + '30 min') $$`))
	settings := test.Lab.Scenario.Test
	settings.Env = append(settings.Env, "DATABASE="+at)
	settings.Reach = probe.Addresses(need(scenario.ParseProbe(at + ": SELECT 1"))(t))
	settings.Wait = source.Duration(6 * time.Second)
	test.Setup.Choice.Only = []string{"before create"}
	if c := expect(t, test, assert.Inconclusive).History.Profile.Clock; !strings.Contains(c.Why, "depends on the clock") {
		t.Errorf("the clock is %+v", c)
	}
}

// On a busy machine, a server may take many times as long as it took for the first job.
func TestTimeStandsStillWhileAJobWaitsForItsServer(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newWorkerTest(t, "worker-meets-a-slow-server")
	at, settings := databasetest.Open(t, "postgres").Address, test.Lab.Scenario.Test
	settings.Env = append(settings.Env, "DATABASE="+at)
	settings.Reach = probe.Addresses(need(scenario.ParseProbe(at + ": SELECT 1"))(t))
	settings.Wait, test.Setup.Choice.Dry = source.Duration(6*time.Second), true
	expect(t, test, safe)
}
