package connect

import (
	"context"
	"errors"
	"slices"

	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// mongoDatabase matches the name of the database in a URL, which may list several hosts.
var mongoDatabase = lazy.Regexp(`^[^/]*//[^/]*/([^?]+)`)

// Mongo logs in to a database. The caller must disconnect its client.
func Mongo(ctx context.Context, p scenario.Probe) (*mongo.Database, error) {
	name := mongoDatabase().FindStringSubmatch(p.Target)
	if name == nil {
		return nil, errors.New("the address needs a database, as in mongodb://localhost/shop")
	}
	address, socket := cutSocket(p.Target)
	o := options.Client().SetServerSelectionTimeout(connectTimeout).ApplyURI(address)
	if socket != "" {
		o.SetHosts([]string{socket})
	}
	if password := passwordOf(p); o.Auth != nil && !o.Auth.PasswordSet && password != "" {
		o.Auth.Password, o.Auth.PasswordSet = password, true
	}
	if slices.ContainsFunc(o.Hosts, RouteOf(ctx).skipsTLS) {
		o.TLSConfig = nil
	}
	client, err := mongo.Connect(o.SetDialer(RouteOf(ctx)))
	if err != nil {
		return nil, Error{err}
	}
	if err := client.Ping(ctx, nil); err != nil {
		return nil, errors.Join(Error{err}, client.Disconnect(ctx))
	}
	return client.Database(name[1]), nil
}
