package role

import (
	"io"
	"strconv"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
)

// log writes structured lines. Each line is a single unbuffered Write, so that concurrent
// lines never interleave and a crash loses nothing.
type log struct {
	mu     sync.Mutex
	w      io.Writer
	prefix string
	common []scenario.Pair
}

func newLog(w io.Writer, role, product, lab string) *log {
	if role == scenario.RoleInspectDB || role == scenario.RoleTools {
		role = "inspect"
	}
	return &log{w: w, prefix: role, common: []scenario.Pair{{Key: "level", Value: "INFO"},
		{Key: "service", Value: "order-service"}, {Key: "product", Value: product}, {Key: "lab", Value: lab}}}
}

// line writes the pairs that have a value, then the status.
func (l *log) line(status string, pairs ...scenario.Pair) {
	all := append([]scenario.Pair{{Key: "timestamp", Value: timestamp()}}, l.common...)
	l.write(l.prefix, all, append(pairs, scenario.Pair{Key: "status", Value: status}))
}

// gate writes a line about a checkpoint.
func (l *log) gate(status, checkpoint, message, token string) {
	l.write("replay-gate", nil, []scenario.Pair{{Key: "timestamp", Value: timestamp()}, {Key: "checkpoint", Value: checkpoint},
		{Key: "messageId", Value: message}, {Key: "token", Value: token}, {Key: "status", Value: status}})
}

func (l *log) write(prefix string, pairs, more []scenario.Pair) {
	for _, p := range more {
		if p.Value != "" {
			pairs = append(pairs, p)
		}
	}
	text := scenario.Line{Prefix: prefix, Pairs: pairs}.String() + "\n"
	l.mu.Lock()
	defer l.mu.Unlock()
	io.WriteString(l.w, text) //nolint:errcheck // the gate detects a dead runner
}

func timestamp() string { return time.Now().UTC().Format("2006-01-02T15:04:05.000000000Z") }

// words converts broker-specific message fields to log fields.
func words(fields []brokers.Field) []scenario.Pair {
	var pairs []scenario.Pair
	for _, f := range fields {
		pairs = append(pairs, scenario.Pair(f))
	}
	return pairs
}

func number(key string, n int64) scenario.Pair {
	return scenario.Pair{Key: key, Value: strconv.FormatInt(n, 10)}
}
