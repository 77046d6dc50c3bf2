package probe

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// Sample reads up to limit rows of a table that Walk has named, until visit returns false. The rows of a Redis key
// are its elements.
func Sample(ctx context.Context, p scenario.Probe, table string, limit int, visit func(row string) bool) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	each := func(row string) bool {
		if !visit(row) {
			cancel() // or the client would still fetch the remaining rows
		}
		return ctx.Err() == nil
	}
	switch p.Kind {
	case scenario.ProbeRedis:
		return sampleRedis(ctx, p, table, limit, each)
	case scenario.ProbeMongo:
		return sampleMongo(ctx, p, table, limit, each)
	}
	_, err = eachTable(ctx, p, func(tx *sql.Tx, name, quoted string) (err error) {
		if name == table {
			query := fmt.Sprintf("SELECT * FROM %s LIMIT %d", quoted, limit)
			_, err = eachRow(ctx, tx, query, func(row []string) bool { return each(strings.Join(row, "\t")) })
		}
		return err
	})
	return err
}

func sampleMongo(ctx context.Context, p scenario.Probe, collection string, limit int, visit func(string) bool) error {
	p.Query = anyCollection
	return withMongo(ctx, p, func(db *mongo.Database, _ mongoCall) error {
		found, err := db.Collection(collection).Find(ctx, bson.D{}, options.Find().SetLimit(int64(limit)))
		if err != nil {
			return err
		}
		for found.Next(ctx) && visit(found.Current.String()) {
			continue
		}
		return errors.Join(found.Err(), found.Close(ctx))
	})
}

func sampleRedis(ctx context.Context, p scenario.Probe, key string, limit int, visit func(string) bool) error {
	c, err := connect.Redis(ctx, p)
	if err != nil {
		return err
	}
	defer c.Close() //nolint:errcheck // read-only
	commands := map[string][]any{
		"string": {"MGET", key}, "list": {"LRANGE", key, 0, limit - 1}, "zset": {"ZRANGE", key, 0, limit - 1},
		"set": {"SRANDMEMBER", key, limit}, "hash": {"HRANDFIELD", key, limit, "WITHVALUES"},
		"stream": {"XRANGE", key, "-", "+", "COUNT", limit},
	}
	command, known := commands[c.Type(ctx, key).Val()]
	if !known {
		return fmt.Errorf("read the key %s: %w", key, errors.ErrUnsupported)
	}
	elements, err := c.Do(ctx, command...).Slice()
	for _, element := range elements {
		if !visit(tabbed(element)) {
			break
		}
	}
	return err
}

// tabbed returns a nested answer of Redis as a row.
func tabbed(answer any) string {
	list, nested := answer.([]any)
	if !nested {
		return fmt.Sprint(answer)
	}
	columns := make([]string, len(list))
	for i, element := range list {
		columns[i] = tabbed(element)
	}
	return strings.Join(columns, "\t")
}
