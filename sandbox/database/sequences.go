package database

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/scenario"
)

// Each query returns, for every sequence with room to move, the text around a new value in the statement that sets it,
// the current value, and the size of a step.
const (
	postgresSequences = `SELECT format('SELECT setval(%L, ', format('%I.%I', schemaname, sequencename)), format(', %L)', last_value IS NOT NULL),
		coalesce(last_value, start_value), increment_by FROM pg_sequences
		WHERE increment_by > 0 AND (max_value::numeric - coalesce(last_value, start_value)) / increment_by > 10000 ORDER BY 1`
	mysqlSequences = "SELECT concat('ALTER TABLE `', replace(table_schema, '`', '``'), '`.`', replace(table_name, '`', '``'), '` AUTO_INCREMENT = '), ''," +
		` coalesce(t.auto_increment, 1), 1 FROM information_schema.tables t JOIN information_schema.columns c USING (table_schema, table_name)
		WHERE c.extra LIKE '%auto_increment%' AND c.data_type <> 'tinyint' AND table_type = 'BASE TABLE' AND table_schema NOT IN ` + mysqlOwn + " ORDER BY 1"
)

// AdvanceSequences is described at the sandbox.
func (s *Server) AdvanceSequences(ctx context.Context, steps func() int64) (moved []int64, err error) {
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if s.base == nil {
		return nil, nil
	}
	advance := func(database string, list ...string) {
		err = cmp.Or(err, withSQL(ctx, s.probe(database), func(db session) error {
			more, err := db.advance(ctx, list, steps)
			moved = append(moved, more...)
			return err
		}))
	}
	switch s.Kind {
	case scenario.ProbeMySQL:
		advance("", "SET @fresh = 1 /*!80000 , information_schema_stats_expiry = 0 */", mysqlSequences)
		err = cmp.Or(err, s.product.(*mysql).skipSessions(ctx))
	case scenario.ProbePostgres:
		for _, database := range slices.Sorted(slices.Values(s.base.databases)) {
			advance(database, postgresSequences)
		}
		err = cmp.Or(err, s.skipTransactions(ctx))
	}
	return moved, err
}

// advance takes some statements, of which the last lists the sequences.
func (db session) advance(ctx context.Context, list []string, steps func() int64) (moved []int64, _ error) {
	if err := db.run(ctx, list[:len(list)-1]...); err != nil {
		return nil, err
	}
	rows, err := db.rows(ctx, list[len(list)-1])
	for _, r := range rows {
		var value, step int64
		if _, tooLarge := fmt.Sscan(r[2]+" "+r[3], &value, &step); tooLarge != nil {
			continue
		}
		by := step * steps()
		moved = append(moved, by)
		err = cmp.Or(err, db.run(ctx, fmt.Sprint(r[0], value+by, r[1])))
	}
	return moved, err
}

// AdvanceCounter is described at the sandbox.
func (s *Server) AdvanceCounter(ctx context.Context, database, key string, by int64) error {
	return withRedis(ctx, s.probe(database), func(c *redis.Client) error { return c.IncrBy(ctx, key, by).Err() })
}
