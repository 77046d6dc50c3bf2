package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// mongoReader reads the collections of a database one after another, because a single server has no snapshots.
type mongoReader struct {
	db          *mongo.Database
	collections map[string]*tracked
}

func openMongo(ctx context.Context, p scenario.Probe) (reader, error) {
	if u, err := url.Parse(p.Target); err == nil && u.Scheme == "mongodb" { // the client would look for further servers
		query := u.Query()
		query.Set("directConnection", "true")
		u.RawQuery = query.Encode()
		p.Target = u.String()
	}
	db, err := connect.Mongo(ctx, p)
	if err != nil {
		return nil, err
	}
	return &mongoReader{db: db}, nil
}

func (s *mongoReader) close() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = s.db.Client().Disconnect(ctx) // read-only
}

func (s *mongoReader) read(ctx context.Context, c *changes, thorough bool) (r result, err error) {
	names, err := s.db.ListCollectionNames(ctx, bson.M{"type": bson.M{"$ne": "view"}})
	if err != nil {
		return r, fmt.Errorf("list the collections: %w", err)
	}
	known, room := map[string]*tracked{}, spareRoom
	for _, name := range distinct(names) {
		if strings.HasPrefix(name, "system.") {
			continue
		}
		t := cmp.Or(s.collections[name], &tracked{Table: Table{Name: name}, source: collection{s.db.Collection(name)}, young: s.collections != nil, room: &room})
		if known[name] = t; t.due(c, "", thorough) {
			t.refresh(ctx, c, "", thorough)
		}
		t.report(&r)
	}
	s.collections = known
	return r, nil
}

// collection is a source. Its records have the _id, as its type and its bytes, and the document.
type collection struct{ *mongo.Collection }

func rawID(field string) bson.RawValue {
	return bson.RawValue{Type: bson.Type(field[0]), Value: []byte(field[1:])}
}

func (c collection) prepare(ctx context.Context) (older size, err error) {
	err = c.all(ctx, func(r record) error {
		older = size{older.rows + 1, older.bytes + r.size().bytes}
		if older.exceeds(largestWhole) {
			return errTooMany
		}
		return nil
	})
	if errors.Is(err, errTooMany) {
		return older, nil
	}
	return older, err
}

// digest reads the documents without decoding them, because the server's dbHash would block the program's writes.
func (c collection) digest(ctx context.Context) (string, error) {
	var sum uint64
	if err := c.all(ctx, func(r record) error { sum += r.sum(); return nil }); err != nil {
		return "", err
	}
	return strconv.FormatUint(sum, 16), nil
}

func (c collection) all(ctx context.Context, visit visitor) error {
	return c.find(ctx, bson.M{}, visit)
}

func (c collection) find(ctx context.Context, filter bson.M, visit visitor) error {
	found, err := c.Find(ctx, filter, options.Find().SetBatchSize(2*largeTable))
	if err != nil {
		return err
	}
	for err == nil && found.Next(ctx) {
		id := found.Current.Lookup("_id")
		err = visit(record{string([]byte{byte(id.Type)}) + string(id.Value), string(found.Current)})
	}
	return cmp.Or(err, found.Err(), found.Close(ctx))
}

func (c collection) follow(ctx context.Context) (finder, error) {
	last, err := c.FindOne(ctx, bson.M{}, options.FindOne().SetSort(bson.M{"_id": -1})).Raw()
	if err != nil {
		return nil, err
	}
	s := &search{scan: c.all, byKeys: c.byKeys, key: func(r record) string { return r[0] }}
	s.end = func(ctx context.Context, visit visitor) error {
		return c.find(ctx, bson.M{"_id": bson.M{"$gt": last.Lookup("_id")}}, visit)
	}
	return s.start(ctx)
}

func (c collection) byKeys(ctx context.Context, known, values []string, visit visitor) error {
	ids := bson.A{}
	for _, id := range known {
		ids = append(ids, rawID(id))
	}
	for _, value := range values {
		ids = append(ids, value)
		if n, err := strconv.ParseInt(strings.TrimPrefix(value, ":"), 10, 64); err == nil {
			ids = append(ids, n)
		} else if id, err := bson.ObjectIDFromHex(value); err == nil {
			ids = append(ids, id)
		}
	}
	return c.find(ctx, bson.M{"_id": bson.M{"$in": ids}}, visit)
}

func (collection) row(r record) Row {
	var document bson.D
	_ = bson.Unmarshal([]byte(r[1]), &document) // the server has checked it
	row := newRow("")
	for _, f := range document {
		if row.set(f.Key, plain(f.Value, false)); f.Key == "_id" {
			row.Key = text(plain(f.Value, true))
		}
	}
	return row
}

// plain returns a BSON value in the types of JSON. A JSON text cannot hold raw bytes, so a UUID in it is spelled out.
func plain(value any, inText bool) any {
	switch v := value.(type) {
	case bson.D:
		object := map[string]any{}
		for _, f := range v {
			object[f.Key] = plain(f.Value, inText)
		}
		return object
	case bson.A:
		array := make([]any, len(v))
		for i, element := range v {
			array[i] = plain(element, true)
		}
		return array
	case bson.Binary:
		if b := v.Data; inText && len(b) == 16 && !utf8.Valid(b) {
			return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
		}
		return string(v.Data)
	case bson.ObjectID:
		return v.Hex()
	case bson.DateTime:
		return text(v.Time())
	}
	return value
}
