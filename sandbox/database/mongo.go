package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/secretname"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

type mongodb struct{ *Server }

func withMongo(ctx context.Context, p scenario.Probe, f func(*mongo.Database) error) error {
	db, err := connect.Mongo(ctx, p)
	if err != nil {
		return err
	}
	defer db.Client().Disconnect(ctx) //nolint:errcheck // each command has had its answer
	return f(db)
}

// document returns a document from pairs of a name and its value.
func document(pairs ...any) (d bson.D) {
	for pair := range slices.Chunk(pairs, 2) {
		d = append(d, bson.E{Key: pair[0].(string), Value: pair[1]})
	}
	return d
}

func isMongoOwn(database string) bool {
	return slices.Contains([]string{"", "admin", "local", "config", "$external"}, database)
}

type hello struct {
	Primary bool   `bson:"ismaster"`
	SetName string `bson:"setName"`
	Wire    int    `bson:"maxWireVersion"`
}

func sayHello(ctx context.Context, db *mongo.Database) (h hello, err error) {
	err = db.RunCommand(ctx, document("isMaster", 1)).Decode(&h)
	return h, err
}

func (m mongodb) create(context.Context) error { return os.Mkdir(m.data(), 0o700) }

// command names the socket by a relative path, because a replica set stores that name, and a snapshot may move.
func (m mongodb) command() []string {
	command := []string{m.installation.Program, "--dbpath=data", "--bind_ip=./" + socketName, "--unixSocketPrefix=.", "--quiet",
		"--wiredTigerCacheSizeGB=0.25", "--networkMessageCompressors=disabled", "--setParameter=diagnosticDataCollectionEnabled=false",
		"--wiredTigerEngineConfigString=log=(file_max=2MB,prealloc=false),checkpoint_sync=false,transaction_sync=(method=none)"}
	if m.replicaSet != "" {
		command = append(command, "--replSet="+m.replicaSet, "--oplogSize=64")
	}
	if m.installation.Major >= 5 {
		command = append(command, "--setParameter=shutdownTimeoutMillisForSignaledShutdown=0")
	}
	return append(command, m.options()...)
}

func (m mongodb) ready(ctx context.Context) error {
	conn, err := m.dial(ctx) // the client would wait half a second for its next attempt
	if err != nil {
		return err
	}
	_ = conn.Close()
	return withMongo(ctx, m.probe(""), func(db *mongo.Database) error {
		h, err := sayHello(ctx, db)
		if err != nil || h.Primary {
			return err
		}
		if h.SetName == "" && m.accounts == nil {
			members := bson.A{document("_id", 0, "host", "./"+socketName)}
			err = db.RunCommand(ctx, document("replSetInitiate", document("_id", m.replicaSet, "members", members))).Err()
		}
		return cmp.Or(err, errors.New("the server is not the primary yet"))
	})
}

func (mongodb) stop(_ context.Context, keep bool) (syscall.Signal, error) {
	return usualStop(keep), nil
}

func (m mongodb) login(database string) *url.URL {
	u := urlAt(m.Kind, m.socket())
	u.Path, u.RawQuery = "/"+cmp.Or(database, "admin"), u.RawQuery+"&directConnection=true&serverMonitoringMode=poll"
	return u
}

// admit needs the password, because with SCRAM the server must prove that it knows it too.
func (m mongodb) admit(ctx context.Context, a Account) error {
	if a.Realm == "" {
		return nil
	}
	return withMongo(ctx, m.probe(a.Realm), func(db *mongo.Database) error {
		var known struct{ Users []bson.Raw }
		if err := db.RunCommand(ctx, document("usersInfo", a.User)).Decode(&known); err != nil || len(known.Users) > 0 {
			return err
		}
		if a.Password == "" {
			return fmt.Errorf("the user %q logs in with SCRAM, for which the server must know the password; add --login %[1]s:PASSWORD", a.User)
		}
		return db.RunCommand(ctx, document("createUser", a.User, "pwd", a.Password, "roles", bson.A{document("role", "root", "db", "admin")})).Err()
	})
}

var mongoPassword = lazy.Regexp(`(?i)^\w*MONGO\w*` + secretname.Password + `=(.+)`)

// passwordOf returns the password that a user probably has, or "".
func (m mongodb) passwordOf(ctx context.Context, user string) (password string) {
	if given, found := strings.CutPrefix(m.Logins.Login, user+":"); found {
		return given
	}
	for _, u := range m.Logins.URLs() {
		if a := u.Account(); u.Kind == m.Kind && a.User == user && a.Password != "" {
			if password = cmp.Or(password, a.Password); u.Server() == m.Address {
				return a.Password
			}
		}
	}
	if password != "" {
		return password
	}
	if logins := m.projectLogins(ctx, user); logins != nil && logins[0].User == user {
		return logins[0].Password
	}
	for _, variable := range slices.Backward(m.Logins.Variables) {
		if found := mongoPassword().FindStringSubmatch(variable); found != nil {
			password = cmp.Or(password, found[1])
		}
	}
	return password
}

// marks counts the writes to each collection. Those counts leave out the documents that expire.
func (m mongodb) marks(ctx context.Context, _ bool) (map[table]string, error) {
	marks := map[table]string{}
	return marks, withMongo(ctx, m.probe(""), func(db *mongo.Database) error {
		top, noTop := db.RunCommand(ctx, document("top", 1)).Raw()
		status, noStatus := db.RunCommand(ctx, document("serverStatus", 1)).Raw()
		names, err := db.Client().ListDatabaseNames(ctx, bson.D{})
		if err = cmp.Or(noTop, noStatus, err); err != nil {
			return err
		}
		expired := status.Lookup("metrics", "ttl", "deletedDocuments")
		for _, database := range slices.DeleteFunc(names, isMongoOwn) {
			collections, err := collectionsOf(ctx, db.Client().Database(database))
			if err != nil {
				return err
			}
			for _, c := range collections {
				switch at := (table{database, c.Name}); c.Type {
				case "view":
				case "collection":
					marks[at] = fmt.Sprint(c.UUID, expired, top.Lookup("totals", database+"."+c.Name, "writeLock", "count"))
				default:
					marks[at] = unmarked
				}
			}
		}
		return nil
	})
}

func collectionsOf(ctx context.Context, db *mongo.Database) ([]mongo.CollectionSpecification, error) {
	all, err := db.ListCollectionSpecifications(ctx, bson.D{})
	return slices.DeleteFunc(all, func(c mongo.CollectionSpecification) bool { return strings.HasPrefix(c.Name, "system.") }), err
}
