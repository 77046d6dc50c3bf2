package store

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/scenario"
)

// olderRows is the size of the large tables. To measure, set MQLAB_OLDER_ROWS=1000000 and run these tests with -v.
func olderRows() int {
	n, _ := strconv.Atoi(os.Getenv("MQLAB_OLDER_ROWS"))
	return max(n, 2*largeTable)
}

// measure makes a change before each of several reads. change returns the rows to expect.
func (b *bench) measure(change func(i int) []string) {
	b.Helper()
	start := time.Now()
	b.stores.Read(b.Context(), false)
	first := time.Since(start)
	var want []string
	timed := func(thorough bool) time.Duration {
		start := time.Now()
		b.shows(thorough, want...)
		return time.Since(start).Round(100 * time.Microsecond)
	}
	var times []time.Duration
	for i := range 30 {
		want = change(i + 1)
		times = append(times, timed(false))
	}
	slices.Sort(times)
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.Logf("first %v, median %v, slowest %v, thorough %v, unchanged %v, heap %d MB",
		first, times[len(times)/2], slices.Max(times), timed(true), min(timed(false), timed(false)), memory.HeapInuse>>20)
}

func TestLargeSQL(t *testing.T) {
	for _, kind := range []string{"sqlite", "postgres", "mysql"} {
		t.Run(kind, func(t *testing.T) {
			b, n := newBench(t, scenario.ProbeKind(kind)), olderRows()
			numbers := map[string]string{
				"sqlite":   "(WITH RECURSIVE s(seq) AS (SELECT 1 UNION ALL SELECT seq + 1 FROM s LIMIT %d) SELECT * FROM s)",
				"postgres": "generate_series(1, %d) seq", "mysql": "seq_1_to_%d",
			}[kind]
			const note = "a text that gives the row a usual size"
			b.run("CREATE TABLE a (id integer PRIMARY KEY, n int, note text)", fmt.Sprintf("INSERT INTO a SELECT seq, 0, '"+note+"' FROM "+numbers, n))
			var added []string
			b.measure(func(i int) []string {
				b.run(fmt.Sprintf("INSERT INTO a VALUES (%d, 1, ''); UPDATE a SET n = %d WHERE id = 700 + 77", n+i, i%3))
				added = append(added, fmt.Sprintf("a(%d)[id:%[1]d n:1 note:]", n+i))
				return append(added, fmt.Sprintf("a(777)[id:777 n:%d note:%s]", i%3, note))
			})
			b.run("UPDATE a SET note = 'x' WHERE id = 4000; DELETE FROM a WHERE id = 777")
			added = append(added, "a(4000)[id:4000 n:0 note:x]")
			b.shows(false, added...)
			b.unseen("UPDATE a SET note = 'y' WHERE id = 3000")
			if !b.shows(true, append(added, "a(3000)[id:3000 n:0 note:y]")...)[0].Partial {
				t.Error("the table is not partial")
			}
		})
	}
}

func TestLargeTableWithRandomKeys(t *testing.T) {
	b := newBench(t, scenario.ProbePostgres)
	b.run("CREATE TABLE a (id uuid PRIMARY KEY); INSERT INTO a SELECT gen_random_uuid() FROM generate_series(1, 9000); CREATE TABLE b AS TABLE a")
	b.shows(false, "a", "b")
	const id = "12345678-1234-1234-1234-123456789012"
	b.run("INSERT INTO a VALUES ('"+id+"')", "INSERT INTO b VALUES (NULL), (NULL)")
	b.shows(false, "a("+id+")[id:"+id+"]", "b()[id:null]", "b()[id:null]")
}

func TestLargeTableWithoutRowids(t *testing.T) {
	b := newBench(t, scenario.ProbeSQLite)
	b.run(`CREATE TABLE a (id int PRIMARY KEY, n) WITHOUT ROWID;
		WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s LIMIT 6000) INSERT INTO a SELECT n, 0 FROM s`)
	for range 1 + dearProofs {
		b.run("CREATE TABLE b (n); DROP TABLE b")
		b.shows(false, "a")
	}
	b.run("UPDATE a SET n = 1 WHERE id = 7")
	b.shows(false, "a", "unread a")
	b.shows(true, "a(7)[id:7 n:1]")
}

func TestLongSQLiteValueChangedInPlace(t *testing.T) {
	b := newBench(t, scenario.ProbeSQLite)
	b.run(`CREATE TABLE a AS WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s LIMIT 6000) SELECT zeroblob((n = 7) * 9000), n FROM s`)
	b.shows(false, "a")
	b.run("UPDATE a SET n = 8 WHERE n = 7")
	b.shows(false, "a", "unread a")
}

func TestLargeCollection(t *testing.T) {
	b, n := newBench(t, scenario.ProbeMongo), olderRows()
	for from := 0; from < n; from += largeTable {
		var documents []string
		for i := range largeTable {
			documents = append(documents, fmt.Sprintf("{_id: %d}", from+i))
		}
		b.run("a.insertMany([" + strings.Join(documents, ",") + "])")
	}
	var added []string
	b.measure(func(i int) []string {
		b.run(fmt.Sprintf("a.insertOne({_id: %d})", 2*n+i), "a.updateOne({_id: 7}, {$inc: {n: 1}})")
		added = append(added, fmt.Sprintf("a(%d)[_id:%[1]d]", 2*n+i))
		return append(added, fmt.Sprintf("a(7)[_id:7 n:%d]", i))
	})
}

func TestLargeRedisKeys(t *testing.T) {
	b := newBench(t, scenario.ProbeRedis)
	b.unseen(`EVAL "for i = 1, 6000 do redis.call('rpush', 'l', 1) redis.call('sadd', 's', i) redis.call('hset', 'h', i, 0) end" 0`)
	b.run("RPUSH l 1", "SADD s 1", "HSET h 7 0")
	b.shows(false, "l", "s", "h")
	b.run("RPUSH l 1", "SADD s x", "HSET h 7 1")
	added := []string{"l()[key:l value:1]", "s(s x)[key:s value:x]"}
	b.shows(false, append(added, "h(h 7)[field:7 key:h value:1]")...)
	b.run("SREM s 1", "HSET h 7 0")
	b.shows(false, append(added, "h(h 7)[field:7 key:h value:0]", "unread s")...)
}

func TestUnchangedTableIsNotKept(t *testing.T) {
	sql := func(long string) [3]string {
		return [3]string{"CREATE TABLE old AS SELECT " + long + " AS body, 7 AS n UNION ALL SELECT 'b', 9", "CREATE TABLE a (n int)", "UPDATE old SET n = 8 WHERE n = 7"}
	}
	for kind, steps := range map[scenario.ProbeKind][3]string{
		scenario.ProbeSQLite: sql("zeroblob(300000)"), scenario.ProbePostgres: sql("repeat('a', 300000)"), scenario.ProbeMySQL: sql("repeat('a', 300000)"),
		scenario.ProbeMongo: {
			"old.insertMany([{n: 7}, {n: 9}])\nold.updateOne({n: 9}, [{$set: {body: {$range: [0, 60000]}}}])",
			"a.insertOne({})", "old.updateOne({n: 7}, {$inc: {n: 1}})",
		},
		scenario.ProbeRedis: {"SETRANGE old1 300000 a\nSET old2 7", `EVAL "redis.call('incr','a')" 0`, "INCR old2"},
	} {
		t.Run(string(kind), func(t *testing.T) {
			b := newBench(t, kind)
			keeps := func(rows int) {
				t.Helper()
				tables, unread := b.stores.Read(t.Context(), true)
				if len(tables) != 2 {
					t.Fatalf("%d tables were read; unread: %v", len(tables), unread)
				}
				if old := tables[1]; len(old.Rows) != rows || old.Partial != (rows == 0) {
					t.Fatalf("%s has %d rows, want %d; partial: %t", old.Name, len(old.Rows), rows, old.Partial)
				}
			}
			for step := range strings.SplitSeq(steps[0], "\n") {
				b.unseen(step)
			}
			b.run(steps[1])
			keeps(0)
			b.run(strings.Replace(steps[1], "CREATE TABLE a (n int)", "INSERT INTO a VALUES (1)", 1))
			keeps(0)
			b.unseen(steps[2]) // as a trigger would
			keeps(2)
		})
	}
}

func TestFewLongRowsAreALargeTable(t *testing.T) {
	b := newBench(t, scenario.ProbePostgres)
	b.run("CREATE TABLE a AS SELECT to_jsonb(repeat('a', 1000000)) AS body FROM generate_series(1, 20)")
	b.shows(false, "a")
	b.run("INSERT INTO a VALUES ('1')")
	b.shows(false, "a()[body:1]")
}

func TestHugeRedisKeys(t *testing.T) {
	b := newBench(t, scenario.ProbeRedis)
	b.unseen(fmt.Sprintf(`EVAL "for i = 1, %d do redis.call('rpush', 'l', i) redis.call('hset', 'h', 'f' .. i, 0) end" 0`, hugeKey+olderRows()))
	b.run("RPUSH l x", "HSET h f7 0")
	added := []string{"unread l", "unread h"}
	b.measure(func(i int) []string {
		b.run(fmt.Sprint("RPUSH l x", i), "HINCRBY h f7 1")
		added = append(added, fmt.Sprintf("l()[key:l value:x%d]", i))
		return append(added, fmt.Sprintf("h(h f7)[field:f7 key:h value:%d]", i))
	})
}

func TestLargeFile(t *testing.T) {
	b := newBench(t, scenario.ProbeFile)
	b.write("done", strings.Repeat("an older line\n", olderRows()))
	f, err := os.OpenFile("done", os.O_APPEND|os.O_WRONLY, 0)
	b.must(err)
	b.measure(func(i int) []string {
		_, err := f.WriteString("new\n")
		b.must(err)
		return slices.Repeat([]string{"done()[line:new]"}, i)
	})
	b.must(f.Close())
	b.write("done", "rewritten\n")
	b.shows(false, "unread done")
}

func TestManyNewRows(t *testing.T) {
	for kind, fill := range map[scenario.ProbeKind][2]string{
		scenario.ProbeSQLite:   {"CREATE TABLE a AS WITH RECURSIVE s(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s LIMIT 4999) SELECT n, 'text' FROM s", "INSERT INTO a (n) VALUES (0)"},
		scenario.ProbePostgres: {"CREATE TABLE a AS SELECT n, now() FROM generate_series(1, 4999) n", "INSERT INTO a (n) VALUES (0)"},
		scenario.ProbeRedis:    {`EVAL "for i = 1, 4999 do redis.call('set', 'a' .. i, 1) end" 0`, "SET a0 1"},
	} {
		t.Run(string(kind), func(t *testing.T) {
			b := newBench(t, kind)
			b.run(fill[0])
			b.stores.Read(t.Context(), false)
			b.run(fill[1])
			for range 3 {
				start := time.Now()
				tables, unread := b.stores.Read(t.Context(), false)
				if t.Log(time.Since(start)); len(tables) != 1 || len(tables[0].Rows) != 5000 {
					t.Fatalf("rows are missing; unread: %v", unread)
				}
			}
		})
	}
}
