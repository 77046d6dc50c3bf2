package database

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/sandbox/store/connect"
)

// describe makes an empty server a replica set, because transactions need one.
func (m mongodb) describe(ctx context.Context, _ Account) (v Version, err error) {
	h := hello{SetName: "rs0"}
	if at, found := m.originalServer(ctx); found {
		from := sourceAt(at, "admin")
		if at.Server() == m.Original {
			from = m.localSource(connect.Database{Address: from.String()}, Account{Database: "admin"}, from.password)
		}
		err = withMongo(ctx, from.probe(), func(db *mongo.Database) (err error) {
			h, err = sayHello(ctx, db)
			return err
		})
		v.Major = max(4, (h.Wire+7)/4) // only a user may ask for the version; 5.0 has the protocol 13, and each year adds 4
	}
	m.replicaSet = h.SetName
	for _, u := range slices.Backward(m.Logins.URLs()) {
		if u.Server() == m.Address || m.Declared && u.Kind == m.Kind {
			m.replicaSet = cmp.Or(u.Query().Get("replicaSet"), m.replicaSet)
		}
	}
	return v, err
}

func (mongodb) measure(ctx context.Context, from source) (int64, error) {
	var stats struct {
		Collections, Views int
		Size               float64 `bson:"dataSize"`
	}
	if isMongoOwn(from.database) { // only the login can be checked
		from.URL = sourceAt(from.URL, "admin").URL
		return 0, withMongo(ctx, from.probe(), func(*mongo.Database) error { return nil })
	}
	err := withMongo(ctx, from.probe(), func(db *mongo.Database) error { return db.RunCommand(ctx, document("dbStats", 1)).Decode(&stats) })
	if err == nil && stats.Collections+stats.Views == 0 {
		err = errAbsent
	}
	return int64(stats.Size), err
}

// copy uses the makers' driver, because mongodump does not come with the server.
func (m mongodb) copy(ctx context.Context, from source) error {
	return withMongo(ctx, from.probe(), func(original *mongo.Database) error {
		return withMongo(ctx, m.probe(from.database), func(private *mongo.Database) error {
			collections, err := collectionsOf(ctx, original)
			for _, c := range collections {
				if err := copyCollection(ctx, original, private, c); err != nil {
					return fmt.Errorf("%s: %w", c.Name, err)
				}
			}
			return err
		})
	})
}

func copyCollection(ctx context.Context, original, private *mongo.Database, c mongo.CollectionSpecification) error {
	var settings bson.D
	if err := bson.Unmarshal(c.Options, &settings); err != nil {
		return err
	}
	if err := private.RunCommand(ctx, append(document("create", c.Name), settings...)).Err(); err != nil || c.Type == "view" {
		return err
	}
	var indexes []bson.Raw
	found, err := original.Collection(c.Name).Indexes().List(ctx)
	if err == nil {
		err = found.All(ctx, &indexes)
	}
	indexes = slices.DeleteFunc(indexes, func(index bson.Raw) bool { return index.Lookup("name").StringValue() == "_id_" })
	if err == nil && len(indexes) > 0 {
		err = private.RunCommand(ctx, document("createIndexes", c.Name, "indexes", indexes)).Err()
	}
	if err != nil {
		return err
	}
	return copyDocuments(ctx, original.Collection(c.Name), private.Collection(c.Name))
}

func copyDocuments(ctx context.Context, original, private *mongo.Collection) error {
	found, err := original.Find(ctx, bson.D{})
	if err != nil {
		return err
	}
	var batch []bson.Raw
	for err == nil && found.Next(ctx) {
		if batch = append(batch, slices.Clone(found.Current)); found.RemainingBatchLength() == 0 {
			_, err = private.InsertMany(ctx, batch, options.InsertMany().SetBypassDocumentValidation(true))
			batch = nil
		}
	}
	return cmp.Or(err, found.Err(), found.Close(ctx))
}
