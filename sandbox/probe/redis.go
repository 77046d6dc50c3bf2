package probe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/shlex"
	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// redisReads lists the commands of a probe. Each command only reads, and takes a key first.
var redisReads = strings.Fields("KEYS TYPE GET LRANGE SMEMBERS HGET HGETALL HKEYS HVALS ZRANGE ZRANGEBYSCORE XRANGE " +
	"LLEN SCARD HLEN ZCARD XLEN JSON.GET")

// redisWords splits a command as a shell would. A # is a part of many keys, and begins no comment.
func redisWords(command string) ([]string, error) {
	const standIn = "\uE000" // for private use
	words, err := shlex.Split(strings.ReplaceAll(command, "#", standIn))
	for i := range words {
		words[i] = strings.ReplaceAll(words[i], standIn, "#")
	}
	return words, err
}

func doRedis(ctx context.Context, c *redis.Client, words ...string) (any, error) {
	var args []any
	for _, word := range words {
		args = append(args, word)
	}
	reply, err := c.Do(ctx, args...).Result()
	if errors.Is(err, redis.Nil) {
		return []any{}, nil
	}
	return reply, err
}

// seedRedis runs a command for each line.
func seedRedis(ctx context.Context, p scenario.Probe) error {
	c, err := connect.Redis(ctx, p)
	if err != nil {
		return err
	}
	defer c.Close() //nolint:errcheck // the server has answered every command
	for line := range strings.Lines(p.Query) {
		words, err := redisWords(line)
		if len(words) > 0 && err == nil {
			_, err = doRedis(ctx, c, words...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// redisQuery is a command that runs for every key that matches a pattern.
type redisQuery struct {
	command, pattern string
	args             []string
	amount           string // see scenario.CutTimes
}

func parseRedis(query string) (redisQuery, error) {
	query, amount := scenario.CutTimes(query)
	words, err := redisWords(query)
	if err != nil {
		return redisQuery{}, fmt.Errorf("split the command: %w", err)
	}
	if len(words) < 2 || !slices.Contains(redisReads, strings.ToUpper(words[0])) {
		known := strings.Join(redisReads, ", ")
		return redisQuery{}, fmt.Errorf("a probe is read-only: expected a key after one of %s", known)
	}
	return redisQuery{command: strings.ToUpper(words[0]), pattern: words[1], args: words[2:], amount: amount}, nil
}

func readRedis(ctx context.Context, p scenario.Probe) (rows []string, err error) {
	q, err := parseRedis(p.Query)
	if err != nil {
		return nil, err
	}
	c, err := connect.Redis(ctx, p)
	if err != nil {
		return nil, err
	}
	defer c.Close() //nolint:errcheck // read-only
	keys, err := q.keys(ctx, c)
	if err != nil || q.command == "KEYS" && q.amount == "" {
		return keys, err
	}
	if q.command == "KEYS" { // the totals are the values
		q.command = "GET"
	}
	for _, key := range keys {
		reply, err := doRedis(ctx, c, slices.Concat([]string{q.command, key}, q.args)...)
		if err != nil {
			return nil, fmt.Errorf("read the key %s: %w", key, err)
		}
		more, err := q.rows(key, reply)
		if err != nil {
			return nil, err
		}
		rows = append(rows, more...)
	}
	return rows, nil
}

func (q redisQuery) wildcard() bool { return q.command == "KEYS" || strings.Contains(q.pattern, "*") }

// keys returns the existing keys of the query. SCAN does not stall the server, as KEYS would.
func (q redisQuery) keys(ctx context.Context, c *redis.Client) (keys []string, err error) {
	if q.wildcard() {
		const page = 1000
		scan := c.Scan(ctx, 0, q.pattern, page).Iterator()
		keys = slices.Collect(scan.Vals(ctx))
		err = scan.Err()
	} else if exists := c.Exists(ctx, q.pattern); exists.Val() > 0 {
		keys = []string{q.pattern}
	} else if err = exists.Err(); err == nil { // the server checks the arguments even without the key
		_, err = doRedis(ctx, c, slices.Concat([]string{q.command, q.pattern}, q.args)...)
	}
	if err == nil && keys == nil {
		err = fmt.Errorf("%w: there is no key %s", ErrNothingYet, q.pattern)
	}
	return distinct(keys), err // SCAN may repeat a key
}

// rows returns a row for each element of a reply. Each row begins with its key.
func (q redisQuery) rows(key string, reply any) (rows []string, err error) {
	elements, isList := reply.([]any)
	// Of many hashes, each hash is a record.
	if !isList || q.command == "HGETALL" && q.wildcard() && q.amount == "" {
		elements = []any{reply}
	}
	width := 1
	scored := slices.ContainsFunc(q.args, func(arg string) bool { return strings.EqualFold(arg, "WITHSCORES") })
	if len(elements) > 1 && (q.command == "HGETALL" || scored) {
		width = 2
	}
	for record := range slices.Chunk(elements, width) {
		last := len(record) - 1
		more := []string{fmt.Sprintln(append([]any{key}, record...)...)}
		if q.amount != "" {
			more, err = repeated(fmt.Sprintln(append([]any{key}, record[:last]...)...), fmt.Sprint(record[last]), q.amount)
		}
		if err != nil {
			return nil, err
		}
		for _, row := range more {
			rows = append(rows, strings.TrimSuffix(row, "\n"))
		}
	}
	return rows, nil
}
