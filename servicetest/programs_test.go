//go:build linux && (amd64 || arm64)

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/hex"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/assert"
)

// program is a consumer whose true behaviour is known. Its pauses stand for work.
type program struct {
	verdict assert.Outcome
	cause   cause // must be among the findings
	run     func(consumer)
}

var programs = map[string]program{
	"idempotent": {safe, none, func(c consumer) {
		if other := os.Getenv("AUTO_ACKED"); other != "" {
			must(c.Consume(other, "", true, false, false, false, nil))
		}
		c.once(markDone)
	}},
	"duplicate-without-event": {notSafe, redone, func(c consumer) {
		c.declare("receipts", nil)
		c.each(1, func(o order) {
			book(o.id)
			if !o.Redelivered {
				c.publish("receipts", "receipt for "+o.id)
			}
			o.ack()
		})
	}},
	"appends": {notSafe, redone, func(c consumer) {
		c.once(func(id string) {
			if appendLine("ledger", id); os.Getenv("RECEIPTS") != "" {
				markDone(id)
			}
		})
	}},
	"heartbeat-in-step": {safe, none, func(c consumer) {
		c.declare("heartbeats", nil)
		go func() { // beats for each seeded message, and 3.6 s after the previous beat
			for beats, last := 0, time.Now(); ; time.Sleep(10 * time.Millisecond) {
				if seeds := len(contentOf("seeds")); seeds > beats || time.Since(last) > 3600*time.Millisecond {
					c.publish("heartbeats", "alive")
					beats, last = seeds, time.Now()
				}
			}
		}()
		c.once(markDone)
	}},
	"gap-among-300-writes": {notSafe, skipped, func(c consumer) {
		c.once(func(id string) {
			chatter(170)
			if claim(id) {
				markDone(id)
			}
			chatter(128)
		})
	}},
	"gap-among-varying-writes": {notSafe, skipped, func(c consumer) {
		c.once(func(id string) {
			chatter(5 + rand.IntN(40))
			if claim(id) {
				markDone(id)
			}
			chatter(5 + rand.IntN(40))
		})
	}},
	"flag-set-and-cleared": {notSafe, skipped, func(c consumer) {
		flag := must(os.OpenFile("busy", os.O_CREATE|os.O_RDWR, 0o666))
		c.once(func(id string) {
			busy := contentOf("busy") == "1"
			for _, value := range []string{"0", "1", "0", "0"} {
				must(flag.WriteAt([]byte(value), 0))
			}
			if !busy {
				markDone(id)
			}
		})
	}},
	"fifty-threads": {safe, none, func(c consumer) {
		orders := make(chan order)
		for range 50 {
			go func() {
				runtime.LockOSThread()
				for o := range orders {
					markDone(o.id)
					o.ack()
				}
			}()
		}
		c.each(50, func(o order) { orders <- o })
	}},
	"pool-acks-multiple": {notSafe, ackedEarly, func(c consumer) {
		var mu sync.Mutex
		var highest uint64
		c.each(10, func(o order) {
			go func() {
				markDone(o.id)
				mu.Lock()
				defer mu.Unlock()
				if o.DeliveryTag > highest {
					highest = o.DeliveryTag
					check(o.Ack(true))
				}
			}()
			time.Sleep(5 * time.Millisecond) // so the workers finish in order unless a write is slow
		})
	}},
	"timer-acks": {notSafe, ackedEarly, func(c consumer) {
		c.each(1, func(o order) {
			time.AfterFunc(100*time.Millisecond, o.ack)
			markDone(o.id)
		})
	}},
	"offset-in-own-database": {safe, none, func(c consumer) {
		c.once(func(id string) {
			if rows := strings.Fields("none " + contentOf("ledger")); id > rows[len(rows)-1] {
				replace("ledger", contentOf("ledger")+id+"\n")
			}
		})
	}},
	"compacts-every-fifth": {notSafe, erased, func(c consumer) {
		handled := 0
		c.once(func(id string) {
			if !strings.Contains(contentOf("ledger"), id) {
				appendLine("ledger", id)
			}
			if handled++; handled%5 == 0 {
				check(os.WriteFile("ledger", []byte(contentOf("ledger")), 0o666))
			}
		})
	}},
	"gap-behind-a-cold-start": {notSafe, skipped, func(c consumer) {
		// Every request looks alike, as over TLS, and the first message takes five more.
		request := func(code string) { appendLine("requests", code) }
		prepare := sync.OnceFunc(func() {
			for range 5 {
				request("p")
			}
		})
		c.each(1, func(o order) {
			locked := strings.HasSuffix(contentOf("requests"), "l\n")
			if !o.Redelivered {
				prepare()
				request("l")
				request("u")
			}
			if !o.Redelivered || !locked {
				markDone(o.id)
			}
			time.Sleep(30 * time.Millisecond) // keeps SIGTERM out of the gap
			o.ack()
		})
	}},
	"slow-outbox-marks-first": {notSafe, eventLost, func(c consumer) {
		c.outbox(2*time.Second, func(id string) {
			claim(id)
			c.publish("events", "paid "+id)
		})
	}},
	"outbox": {safe, eventRepeated, func(c consumer) {
		check(c.Confirm(false))
		c.outbox(100*time.Millisecond, func(id string) {
			if must(c.PublishWithDeferredConfirm("", "events", false, false, amqp.Publishing{Body: []byte("paid " + id)})).Wait() {
				claim(id)
			}
		})
	}},
	"events-flushed-by-a-timer": {notSafe, eventLost, func(c consumer) {
		c.declare("events", nil)
		c.once(func(id string) {
			markDone(id)
			time.AfterFunc(1300*time.Millisecond, func() { c.publish("events", "paid "+id) })
		})
	}},
	"event-with-random-key": {notSafe, eventLost, func(c consumer) {
		c.once(func(id string) {
			if !exists("done/" + id) {
				markDone(id)
				key := "paid." + string('g'+rand.Int32N(20))
				check(c.Publish("amq.topic", key, false, false, amqp.Publishing{Body: []byte("paid " + id)}))
			}
		})
	}},
	"events-to-missing-queues": {assert.Inconclusive, none, func(c consumer) {
		c.once(func(id string) {
			markDone(id)
			c.publish("paid."+string('g'+rand.Int32N(20)), "paid "+id)
		})
	}},
	"sweeper-pays-again": {notSafe, redone, func(c consumer) {
		db := must(sql.Open("sqlite", "file:claims.db?_pragma=busy_timeout(10000)"))
		must(db.Exec("CREATE TABLE IF NOT EXISTS claims (id PRIMARY KEY, expires)"))
		pay := func(id string) {
			appendLine("ledger", id)
			must(db.Exec("UPDATE claims SET expires = NULL WHERE id = ?", id))
		}
		go func() {
			for range time.Tick(200 * time.Millisecond) {
				var id string
				if db.QueryRow("SELECT id FROM claims WHERE expires < unixepoch()").Scan(&id) == nil {
					pay(id)
				}
			}
		}()
		c.once(func(id string) {
			if must(must(db.Exec("INSERT OR IGNORE INTO claims VALUES (?, unixepoch() + 8)", id)).RowsAffected()) == 1 {
				pay(id)
			}
		})
	}},
	"compacts-at-start": {notSafe, erased, func(c consumer) {
		check(os.WriteFile("ledger", []byte(contentOf("ledger")), 0o666))
		c.once(func(id string) {
			if !strings.Contains(contentOf("ledger"), id) {
				appendLine("ledger", id)
			}
		})
	}},
	"event-without-number": {notSafe, eventLost, func(c consumer) {
		c.declare("events", nil)
		c.publish("events", "the service has started")
		c.once(func(id string) {
			if !exists("done/" + id) {
				markDone(id)
				c.publish("events", "a payment has arrived")
			}
		})
	}},
	"gap-in-mapped-file": {assert.Inconclusive, none, func(c consumer) {
		f := must(os.OpenFile("ledger", os.O_CREATE|os.O_RDWR, 0o666))
		check(f.Truncate(1 << 16))
		memory := must(syscall.Mmap(int(f.Fd()), 0, 1<<16, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED))
		c.once(func(id string) {
			chatter(1)
			if marker := hex.EncodeToString([]byte(id)); !bytes.Contains(memory, []byte(marker)) {
				free := memory[bytes.IndexByte(memory, 0):]
				copy(free[copy(free, marker):], " "+id+"\n")
			}
			time.Sleep(50 * time.Millisecond) // keeps SIGTERM out of the gap
		})
	}},
	"purges-at-start": {notSafe, expired, func(c consumer) {
		must(c.QueuePurge(queue, false))
		c.once(markDone)
	}},
	"auto-ack": {notSafe, autoAck, func(c consumer) {
		for d := range must(c.Consume(queue, "", true, false, false, false, nil)) {
			markDone(string(d.Body))
		}
	}},
	"redelivered-to-dead-letters": {assert.Inconclusive, waiting, func(c consumer) {
		c.declare("dead", nil)
		c.declare(queue, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"})
		c.each(1, func(o order) {
			if o.Redelivered {
				check(o.Reject(false))
				return
			}
			markDone(o.id)
			o.ack()
		})
	}},
	"redelivered-to-missing-queue": {notSafe, misrouted, postpone},
	"exits-when-idle": {safe, none, func(c consumer) {
		for {
			d, found, err := c.Get(queue, false)
			if check(err); !found {
				return
			}
			markDone(string(d.Body))
			check(d.Ack(false))
		}
	}},
	"ignores-failed-child": {safe, childStopped, func(c consumer) {
		stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		go exitAfter(stopping)
		c.once(func(id string) { _ = exec.Command("sh", "-c", "sleep 0.2; : >done/"+id).Run() })
	}},
	"ignores-killed-child": {safe, workerLost, func(c consumer) {
		c.once(func(id string) {
			check(exec.Command("sh", "-c", ": >seen/"+id).Run())
			err := exec.Command("sh", "-c", ": >done/"+id).Run()
			if killed := err != nil && err.Error() == "signal: killed"; !killed { // after SIGTERM, the ack would race with the exit
				check(err)
			}
		})
	}},
	// The next three programs are safe as long as no write fails.
	"gives-up-after-an-error": {safe, none, func(c consumer) {
		broken := false
		c.once(func(id string) { broken = broken || os.WriteFile("done/"+id, nil, 0o666) != nil })
	}},
	"takes-an-error-for-a-duplicate": {safe, none, func(c consumer) {
		db := must(sql.Open("sqlite", "file:seen.db"))
		must(db.Exec("CREATE TABLE IF NOT EXISTS seen (id PRIMARY KEY)"))
		c.once(func(id string) {
			tx := must(db.Begin())
			if _, err := tx.Exec("INSERT INTO seen VALUES (?)", id); err != nil {
				_ = tx.Rollback() // SQLite may have rolled back already
				return
			}
			markDone(id)
			check(tx.Commit())
		})
	}},
	"requeues-only-the-last-of-a-batch": {safe, none, func(c consumer) {
		c.batches(func(batch []amqp.Delivery) {
			var err error
			for _, d := range batch {
				err = cmp.Or(err, os.WriteFile("done/"+string(d.Body), nil, 0o666))
			}
			if last := batch[len(batch)-1]; err != nil {
				check(last.Nack(false, true))
			} else {
				check(last.Ack(true))
			}
		})
	}},
	"drops-every-third": {notSafe, lost("acked-undone"), func(c consumer) {
		c.each(1, func(o order) {
			if o.DeliveryTag%3 != 0 {
				markDone(o.id)
			}
			o.ack()
		})
	}},
	"waits-for-a-stale-lock": {notSafe, hangs, func(c consumer) {
		c.once(func(id string) {
			for !claim("lock") {
				time.Sleep(50 * time.Millisecond)
			}
			markDone(id)
			check(os.Remove("seen/lock"))
		})
	}},
	"connects-again-to-publish": {safe, eventRepeated, func(c consumer) {
		c.declare("events", nil)
		events := sync.OnceValue(func() consumer { return consumer{dial(cmp.Or(os.Getenv("EVENTS"), "localhost"))} })
		c.once(func(id string) {
			markDone(id)
			events().publish("events", "paid "+id)
			events().declare("events", nil) // returns when the broker has the event
		})
	}},
}

// postpone sends redelivered messages to the queue "delay".
func postpone(c consumer) {
	c.each(1, func(o order) {
		if o.Redelivered {
			c.publish("delay", o.id)
		} else {
			markDone(o.id)
		}
		o.ack()
	})
}

// exitAfter gives the handler a grace period.
func exitAfter(stopping context.Context) {
	<-stopping.Done()
	time.Sleep(500 * time.Millisecond)
	os.Exit(0)
}
