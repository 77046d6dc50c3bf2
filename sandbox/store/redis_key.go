package store

import (
	"encoding/json"
	"fmt"
	"hash/maphash"
	"strconv"
	"strings"
)

// redisKey is a key as it was last read.
type redisKey struct {
	name, family, kind string
	expires, measured  bool
	rows               []Row
	sum                uint64 // of the reply behind the rows
	err                error

	older   int64              // the number of elements at the first read, if that was large
	first   map[uint64]element // of a large key, by the sums of their names
	ends    map[uint64]bool    // the elements at the ends of a huge list or stream, at the first read
	members []any              // of another huge key, as far as commands have named them
}

// asker adds a command to a pipeline. take gets the reply.
type asker func(take func(reply any), command ...any)

func (k *redisKey) askType(ask asker) {
	k.err = nil
	ask(func(reply any) { k.kind = text(reply) }, "TYPE", k.name)
	if k.kind != "none" { // most keys that are gone stay so
		k.askExpiry(ask)
	}
}

func (k *redisKey) askExpiry(ask asker) {
	ask(func(reply any) { k.expires = !strings.HasPrefix(text(reply), "-") }, "PTTL", k.name)
}

func (k *redisKey) askSize(ask asker) {
	if k.rows == nil && k.kind != "none" {
		k.askExpiry(ask)
	}
	if k.measured {
		return
	}
	command := map[string]string{"hash": "HLEN", "list": "LLEN", "set": "SCARD", "zset": "ZCARD", "stream": "XLEN"}[k.kind]
	if k.measured = command == ""; !k.measured {
		ask(func(reply any) {
			if size, _ := reply.(int64); size > largeTable {
				k.older = size
			}
			k.measured = true
		}, command, k.name)
	}
}

func (k *redisKey) askValue(ask asker, values []string) {
	take := k.take
	if k.older > 0 {
		take = k.takeNews
	}
	switch {
	case k.err != nil:
	case k.kind == "none":
		take(nil)
	case k.kind == "string":
		ask(k.take, "GET", k.name)
	case k.older > hugeKey:
		k.askPart(ask, values)
	case k.kind == "hash":
		ask(take, "HGETALL", k.name)
	case k.kind == "list":
		ask(take, "LRANGE", k.name, 0, -1)
	case k.kind == "set":
		ask(take, "SMEMBERS", k.name)
	case k.kind == "zset":
		ask(take, "ZRANGE", k.name, 0, -1, "WITHSCORES")
	case k.kind == "stream":
		ask(take, "XRANGE", k.name, "-", "+")
	case k.kind == "ReJSON-RL":
		ask(k.take, "JSON.GET", k.name)
	default:
		k.err = fmt.Errorf("mqlab does not know the type %s", k.kind)
	}
}

func elements(reply any) []any {
	all, _ := reply.([]any)
	return all
}

func sumOf(reply any) (sum uint64) {
	if s, isText := reply.(string); isText {
		return maphash.String(seed, s)
	}
	for _, e := range elements(reply) {
		sum = sum*31 + sumOf(e)
	}
	return sum
}

// take turns a value into rows.
func (k *redisKey) take(reply any) {
	sum := sumOf(reply) + record{k.kind, strconv.FormatBool(k.expires)}.sum()
	if sum == k.sum {
		return
	}
	k.rows, k.sum = k.rowsOf(reply), sum
	for i, row := range k.rows {
		if own, taken := row.Values["key"]; taken {
			row.Values["value.key"] = own
		}
		row.Values["key"], k.rows[i].Expires = k.name, k.expires
	}
}

func (k *redisKey) rowsOf(reply any) (rows []Row) {
	all := elements(reply)
	if _, isText := reply.(string); isText {
		return []Row{newRow(k.name, "value", reply)}
	} else if k.kind == "hash" && strings.Contains(k.family, "#") && len(all) > 0 {
		return []Row{newRow(k.name, all...)}
	}
	for i, e := range all {
		switch entry := elements(e); {
		case k.kind == "list":
			rows = append(rows, newRow("", "value", e))
		case k.kind == "set":
			rows = append(rows, newRow(k.name+" "+text(e), "value", e))
		case len(entry) == 2: // of a stream
			rows = append(rows, newRow(k.name+" "+text(entry[0]), elements(entry[1])...))
		case i%2 == 0: // the first of a pair
		case k.kind == "zset":
			rows = append(rows, newRow(k.name+" "+text(all[i-1]), "value", all[i-1], "score", json.Number(text(e))))
		default:
			rows = append(rows, newRow(k.name+" "+text(all[i-1]), "field", all[i-1], "value", e))
		}
	}
	return rows
}
