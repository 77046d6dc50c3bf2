package probe

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// withMongo parses a probe's call, and passes the call and its database to use.
func withMongo(ctx context.Context, p scenario.Probe, use func(*mongo.Database, mongoCall) error) error {
	call, err := parseCall(p.Query)
	if err != nil {
		return err
	}
	db, err := connect.Mongo(ctx, p)
	if err != nil {
		return err
	}
	defer db.Client().Disconnect(ctx) //nolint:errcheck // the server has answered
	return use(db, call)
}

func seedMongo(ctx context.Context, p scenario.Probe) error {
	return withMongo(ctx, p, func(db *mongo.Database, call mongoCall) (err error) {
		switch c := db.Collection(call.collection); call.method {
		case "insertOne":
			_, err = c.InsertOne(ctx, call.arg(0))
		case "insertMany":
			_, err = c.InsertMany(ctx, call.arg(0))
		case "updateOne":
			upsert := options.UpdateOne().SetUpsert(field(call.arg(2), "upsert") == true)
			_, err = c.UpdateOne(ctx, call.arg(0), call.arg(1), upsert)
		default:
			err = errors.New("expected COLLECTION.insertOne, insertMany or updateOne")
		}
		return err
	})
}

func readMongo(ctx context.Context, p scenario.Probe) (rows []string, err error) {
	err = withMongo(ctx, p, func(db *mongo.Database, call mongoCall) error {
		documents, err := call.query(ctx, db)
		if err != nil {
			return err
		}
		if len(documents) == 0 {
			names, err := db.ListCollectionNames(ctx, bson.D{{Key: "name", Value: call.collection}})
			if err == nil && len(names) == 0 { // a user may lack the right to list collections
				return fmt.Errorf("%w: there is no collection %s", ErrNothingYet, call.collection)
			}
		}
		for _, document := range documents {
			more, err := call.rows(document)
			if err != nil {
				return err
			}
			rows = append(rows, more...)
		}
		return nil
	})
	return rows, err
}

func (c mongoCall) query(ctx context.Context, db *mongo.Database) (documents []bson.D, err error) {
	stages, _ := c.arg(0).(bson.A) // the server refuses another pipeline
	writes := slices.ContainsFunc(stages, func(s any) bool { return field(s, "$out") != nil || field(s, "$merge") != nil })
	var cursor *mongo.Cursor
	switch collection := db.Collection(c.collection); {
	case c.method == "find":
		cursor, err = collection.Find(ctx, c.arg(0), options.Find().SetProjection(c.arg(1)))
	case c.method == "aggregate" && !writes:
		cursor, err = collection.Aggregate(ctx, c.arg(0))
	default:
		err = errors.New("a probe is read-only: expected COLLECTION.find, or aggregate without $out and $merge")
	}
	if err != nil {
		return nil, err
	}
	err = cursor.All(ctx, &documents)
	return documents, err
}

// rows returns a document as a row. Only the user's projection or pipeline can change that: a field
// named times gives the count, and a projection of a single array gives a row for each element.
func (c mongoCall) rows(document bson.D) (rows []string, err error) {
	for _, f := range document {
		asked := c.method != "find" || field(c.arg(1), f.Key) != nil
		if isTimes(f.Key) && f.Value != nil && asked {
			return repeated(bsonText(document), bsonText(f.Value), "1")
		}
	}
	fields := slices.DeleteFunc(slices.Clone(document), func(f bson.E) bool { return f.Key == "_id" })
	if c.method != "find" || !c.projectsOneField() {
		return []string{bsonText(document)}, nil
	}
	for _, f := range fields { // a document without the field shows no work
		elements, isArray := f.Value.(bson.A)
		if !isArray {
			elements = bson.A{f.Value}
		}
		for _, element := range elements {
			rows = append(rows, bsonText(bson.A{field(document, "_id"), element}))
		}
	}
	return rows, nil
}

func (c mongoCall) projectsOneField() bool {
	projection, _ := c.arg(1).(bson.D) // the server has refused another projection
	projection = slices.DeleteFunc(slices.Clone(projection), func(f bson.E) bool { return f.Key == "_id" })
	return len(projection) == 1 && !slices.Contains([]string{"0", "false"}, bsonText(projection[0].Value))
}
