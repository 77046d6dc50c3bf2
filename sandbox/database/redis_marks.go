package database

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
)

// marks takes each key for a table.
func (r *redisServer) marks(ctx context.Context, all bool) (map[table]string, error) {
	info, err := redisInfo(ctx, r.probe(""))
	if err == nil && !all {
		err = r.track(ctx)
	}
	if err != nil {
		return nil, err
	}
	marks, numbers := map[table]string{}, redisDatabases(info)
	if !all && !r.tracker.flushed && info["cmdstat_swapdb"] == "" {
		for _, number := range slices.Concat(numbers, r.base.databases) { // the server does not say which database has a key
			for key := range r.tracker.keys {
				marks[table{number, key}] = unmarked
			}
		}
		return marks, nil
	}
	if !all {
		for saved := range r.base.places {
			marks[saved] = unmarked
		}
	}
	for _, number := range numbers {
		err = cmp.Or(err, withRedis(ctx, r.probe(number), func(c *redis.Client) error {
			return eachBatch(ctx, c, func(keys []string) error {
				for _, key := range keys {
					marks[table{number, key}] = unmarked
				}
				return nil
			})
		}))
	}
	return marks, err
}

// tracker is a connection on which the server names each changed key, also the keys of scripts. The names wait in the
// server until track reads them.
type tracker struct {
	conn    net.Conn
	in      *bufio.Reader
	keys    map[string]bool
	flushed bool
}

func (r *redisServer) track(ctx context.Context) error {
	commands := "PING\r\n"
	if r.tracker == nil {
		conn, err := r.dial(ctx)
		if err != nil {
			return err
		}
		r.tracker = &tracker{conn: conn, in: bufio.NewReader(conn), keys: map[string]bool{}}
		commands = "HELLO 3\r\nCLIENT TRACKING ON BCAST\r\n" + commands
	}
	t := r.tracker
	defer context.AfterFunc(ctx, func() { _ = t.conn.Close() })()
	_, err := io.WriteString(t.conn, commands)
	if err = cmp.Or(err, t.readUntilPong()); err != nil {
		return fmt.Errorf("follow the changed keys: %w", err)
	}
	return nil
}

// readUntilPong reads RESP3. A push has the word "invalidate", and then a list of keys, or null after a flush.
func (t *tracker) readUntilPong() error {
	for inPush, inKeys := false, false; ; {
		line, err := t.in.ReadString('\n')
		if err != nil || line == "+PONG\r\n" {
			return err
		}
		switch line[0] {
		case '-':
			return errors.New(strings.TrimSpace(line[1:]))
		case '>':
			inPush, inKeys = true, false
		case '*':
			inKeys = inPush
		case '_':
			t.flushed = true
		case '$':
			size, _ := strconv.Atoi(strings.TrimSpace(line[1:]))
			text := make([]byte, size+len("\r\n"))
			if _, err := io.ReadFull(t.in, text); err != nil {
				return err
			}
			if inKeys {
				t.keys[string(text[:size])] = true
			}
		}
	}
}
