package store

import (
	"maps"
	"slices"
)

// hugeKey is the number of elements above which reading a whole key would hold up the server.
const hugeKey = 100_000

// element is an element of a large key at the first read.
type element struct {
	times int    // a list may repeat it
	sum   uint64 // with its value or score; 0 once that has changed
}

// takeNews takes the whole value of a large key, and keeps the elements that were added or changed since the first read.
func (k *redisKey) takeNews(reply any) {
	width := 1
	if k.kind == "hash" || k.kind == "zset" {
		width = 2
	}
	all := slices.Chunk(elements(reply), width)
	if k.first == nil {
		k.first = map[uint64]element{}
		for e := range all {
			k.first[sumOf(e[0])] = element{k.first[sumOf(e[0])].times + 1, sumOf(e)}
		}
	}
	var news []any
	missing := maps.Clone(k.first)
	for e := range all {
		name := sumOf(e[0])
		old, isOld := missing[name]
		if old.sum != sumOf(e) {
			news = append(news, e...)
			if isOld {
				k.first[name] = element{times: 1}
			}
		}
		if old.times > 1 {
			missing[name] = element{old.times - 1, old.sum}
		} else {
			delete(missing, name)
		}
	}
	k.take(news)
	if len(missing) > 0 { // no row shows that an older element is gone
		k.err = errIncomplete
	}
}

// askPart reads the ends of a huge list or stream, and the members of another huge key that commands have named.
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
