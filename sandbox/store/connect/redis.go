package connect

import (
	"cmp"
	"context"
	"errors"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	"github.com/mqlab/mqlab/scenario"
)

// Redis logs in to a server.
func Redis(ctx context.Context, p scenario.Probe) (*redis.Client, error) {
	address, socket := cutSocket(p.Target)
	o, err := redis.ParseURL(address)
	if err != nil {
		return nil, err
	}
	if socket != "" {
		o.Network, o.Addr = "unix", socket
	}
	logging.Disable()
	if RouteOf(ctx).skipsTLS(o.Addr) {
		o.TLSConfig = nil
	}
	o.Network, o.Addr = RouteOf(ctx).lead(o.Network, o.Addr)
	o.Password, o.Protocol, o.DisableIdentity = cmp.Or(o.Password, passwordOf(p)), 2, true
	o.MaxRetries, o.DialerRetries, o.DialTimeout = -1, 1, connectTimeout
	o.ReadTimeout, o.ContextTimeoutEnabled = Timeout, true
	c := redis.NewClient(o)
	if err := c.Ping(ctx).Err(); err != nil && !redis.HasErrorPrefix(err, "NOPERM") {
		return nil, errors.Join(Error{err}, c.Close())
	}
	return c, nil
}
