package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// redisServer copies all its databases at once, under the name of the first.
type redisServer struct {
	*Server
	tracker *tracker // nil until marks needs it
}

func withRedis(ctx context.Context, p scenario.Probe, f func(*redis.Client) error) error {
	client, err := connect.Redis(ctx, p)
	if err != nil {
		return err
	}
	defer client.Close() //nolint:errcheck // each command has had its answer
	return f(client)
}

// redisInfo returns the fields of INFO.
func redisInfo(ctx context.Context, p scenario.Probe) (fields map[string]string, err error) {
	fields = map[string]string{}
	return fields, withRedis(ctx, p, func(c *redis.Client) error {
		text, err := c.Info(ctx, "all").Result()
		for line := range strings.Lines(text) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
			fields[name] = value
		}
		return err
	})
}

// redisDatabases returns the numbers of the databases that have keys.
func redisDatabases(info map[string]string) (numbers []string) {
	for name, value := range info {
		if number, found := strings.CutPrefix(name, "db"); found && strings.HasPrefix(value, "keys=") {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

// versionIn reads the answer to INFO, in which every Valkey claims to be Redis 7.2.
func versionIn(info map[string]string) Version {
	if own := info["valkey_version"]; own != "" {
		return parseVersion("Valkey " + own)
	}
	return parseVersion(info["redis_version"])
}

func (r *redisServer) describe(ctx context.Context, a Account) (Version, error) {
	from, err := r.sourceOf(ctx, a)
	if errors.Is(err, errNoOriginal) {
		return Version{}, nil
	} else if err != nil {
		return Version{}, err
	}
	info, err := redisInfo(ctx, from.probe())
	if mode := cmp.Or(info["redis_mode"], info["server_mode"], "standalone"); mode != "standalone" {
		return Version{}, fmt.Errorf("the original runs as a %s, and the sandbox has only single servers", mode)
	}
	return versionIn(info), cmp.Or(err, withRedis(ctx, from.probe(), func(c *redis.Client) error {
		for _, name := range []string{"databases", "notify-keyspace-events"} {
			if value := c.ConfigGet(ctx, name).Val()[name]; value != "" { // a hosted server may refuse CONFIG
				r.inherited = append(r.inherited, name+"="+value)
			}
		}
		return nil
	}))
}

func (r *redisServer) create(context.Context) error { return os.Mkdir(r.data(), 0o700) }

func (r *redisServer) command() []string {
	command := dbserver.Redis(r.installation.Program, "data", "--port", "0", "--unixsocket", r.socket())
	for _, option := range r.options() {
		if name, value, _ := strings.Cut(option, "="); name != "--requirepass" { // every login works
			command = append(command, name, value)
		}
	}
	return command
}

func (r *redisServer) ready(ctx context.Context) error {
	return withRedis(ctx, r.probe(""), func(c *redis.Client) error { return c.DBSize(ctx).Err() })
}

func (r *redisServer) stop(ctx context.Context, keep bool) (_ syscall.Signal, err error) {
	if r.tracker != nil {
		_, r.tracker = r.tracker.conn.Close(), nil
	}
	if keep {
		err = withRedis(ctx, r.probe(""), func(c *redis.Client) error { return c.Save(ctx).Err() })
	}
	return usualStop(keep), err
}

func (r *redisServer) login(database string) *url.URL {
	u := urlAt(r.Kind, r.socket())
	u.Path = "/" + database
	return u
}

func (*redisServer) measure(ctx context.Context, from source) (int64, error) {
	info, err := redisInfo(ctx, from.probe())
	size, _ := strconv.ParseInt(info["used_memory"], 10, 64) // a server without the field is copied anyway
	return size, err
}

// copy reads key by key, because redis-cli --rdb can make the original write its own file.
func (r *redisServer) copy(ctx context.Context, from source) error {
	info, err := redisInfo(ctx, from.probe())
	for _, number := range redisDatabases(info) {
		from.URL = sourceAt(from.URL, number).URL
		err = cmp.Or(err, withRedis(ctx, from.probe(), func(original *redis.Client) error {
			return withRedis(ctx, r.probe(number), func(private *redis.Client) error {
				return eachBatch(ctx, original, func(keys []string) error { return copyKeys(ctx, original, private, keys) })
			})
		}))
	}
	if redis.HasErrorPrefix(err, "DUMP payload version") {
		return fmt.Errorf("the installed server cannot read the original's data; run %s", InstallCommand(r.Kind, versionIn(info)))
	}
	if libraries := info["number_of_libraries"]; err != nil || cmp.Or(libraries, "0") == "0" {
		return err
	}
	return withRedis(ctx, from.probe(), func(original *redis.Client) error {
		functions, err := original.FunctionDump(ctx).Result()
		return cmp.Or(err, withRedis(ctx, r.probe(""), func(c *redis.Client) error { return c.FunctionRestore(ctx, functions).Err() }))
	})
}

func eachBatch(ctx context.Context, c *redis.Client, take func(keys []string) error) error {
	const batch = 1000
	for cursor := uint64(0); ; {
		keys, next, err := c.Scan(ctx, cursor, "", batch).Result()
		if cursor, err = next, cmp.Or(err, take(keys)); err != nil || cursor == 0 {
			return err
		}
	}
}

func copyKeys(ctx context.Context, original, private *redis.Client, keys []string) error {
	reads, writes := original.Pipeline(), private.Pipeline()
	lives, values := make([]*redis.DurationCmd, len(keys)), make([]*redis.StringCmd, len(keys))
	for i, key := range keys {
		lives[i], values[i] = reads.PTTL(ctx, key), reads.Dump(ctx, key)
	}
	_, _ = reads.Exec(ctx) // each command has its own error
	for i, key := range keys {
		switch err := cmp.Or(lives[i].Err(), values[i].Err()); {
		case errors.Is(err, redis.Nil), err == nil && lives[i].Val() == 0: // has just expired
		case err != nil:
			return err
		default:
			writes.RestoreReplace(ctx, key, lifeOfCopy(lives[i].Val()), values[i].Val())
		}
	}
	_, err := writes.Exec(ctx)
	return err
}

// lifeOfCopy returns the time to live of a copied key, or 0. A key that would outlast a short test, such as a cached
// rate, must not expire in skipped time, because whoever refreshes it is outside. A lock of the user's instance must.
func lifeOfCopy(left time.Duration) time.Duration {
	const beyondAllSkips = 365 * 24 * time.Hour
	if left > time.Minute {
		return max(left, beyondAllSkips)
	}
	return max(0, left)
}

func (*redisServer) admit(context.Context, Account) error { return nil }

func (r *redisServer) converse(ctx context.Context, c *Client) error {
	if err := c.unwrap(ctx); err != nil {
		return err
	}
	l := connect.CredentialsOf(c.FirstBytes())
	if err := r.enter(ctx, c, Account{User: l.User, Password: l.Password, Database: "0"}); err != nil {
		return err
	}
	server, err := r.dial(ctx)
	if err != nil {
		return err
	}
	defer server.Close() //nolint:errcheck // join has ended the connection
	requests := func(to io.Writer, from io.Reader) error { return unchanged(dbserver.DefaultLogin{Writer: to}, from) }
	return join(ctx, c, server, requests, unchanged)
}
