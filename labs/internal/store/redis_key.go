package store

import (
	"encoding/json"
	"fmt"
	"hash/maphash"
	"slices"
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

	older   int64           // the number of elements at the first read, if that was large
	ends    map[uint64]bool // the elements at the ends of a large list or stream, at the first read
	members []any           // of another large key, as far as commands have named them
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
	switch {
	case k.err != nil:
	case k.kind == "none":
		k.take(nil)
	case k.kind == "string":
		ask(k.take, "GET", k.name)
	case k.older > 0:
		k.askPart(ask, values)
	case k.kind == "hash":
		ask(k.take, "HGETALL", k.name)
	case k.kind == "list":
		ask(k.take, "LRANGE", k.name, 0, -1)
	case k.kind == "set":
		ask(k.take, "SMEMBERS", k.name)
	case k.kind == "zset":
		ask(k.take, "ZRANGE", k.name, 0, -1, "WITHSCORES")
	case k.kind == "stream":
		ask(k.take, "XRANGE", k.name, "-", "+")
	case k.kind == "ReJSON-RL":
		ask(k.take, "JSON.GET", k.name)
	default:
		k.err = fmt.Errorf("mqlab does not know the type %s", k.kind)
	}
}

// askPart reads the ends of a large list or stream, and the members of another large key that commands have named.
func (k *redisKey) askPart(ask asker, values []string) {
	k.err = errIncomplete
	switch k.kind {
	case "list":
		var head []any
		end := min(largeTable, k.older/2)
		ask(func(reply any) { head = elements(reply) }, "LRANGE", k.name, 0, end-1)
		ask(func(reply any) { k.takeEnds(append(head, elements(reply)...)) }, "LRANGE", k.name, -end, -1)
	case "stream":
		ask(k.takeEnds, "XREVRANGE", k.name, "+", "-", "COUNT", largeTable)
	default:
		names := slices.Clone(values)
		for _, member := range k.members {
			names = append(names, text(member))
		}
		command := []any{map[string]string{"hash": "HMGET", "set": "SMISMEMBER", "zset": "ZMSCORE"}[k.kind], k.name}
		for _, name := range distinct(names) {
			command = append(command, name)
		}
		ask(func(reply any) { k.takeMembers(command[2:], elements(reply)) }, command...)
	}
}

func distinct(all []string) []string { return slices.Compact(slices.Sorted(slices.Values(all))) }

func (k *redisKey) takeEnds(reply any) {
	if k.ends == nil {
		k.ends = map[uint64]bool{}
		for _, e := range elements(reply) {
			k.ends[sumOf(e)] = true
		}
	}
	k.take(slices.DeleteFunc(elements(reply), func(e any) bool { return k.ends[sumOf(e)] }))
}

func (k *redisKey) takeMembers(names, values []any) {
	var reply []any
	k.members = nil
	for i, value := range values {
		if value != nil && value != int64(0) {
			if k.members, reply = append(k.members, names[i]), append(reply, names[i]); k.kind != "set" {
				reply = append(reply, value)
			}
		}
	}
	k.take(reply)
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
