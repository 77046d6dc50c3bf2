package amqp

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// argument is a queue argument that RabbitMQ knows.
type argument struct {
	name string
	only string // the queue type that supports the argument; empty for all
	// problem describes an invalid value in Erlang notation, as RabbitMQ does. A nil function
	// marks an unsupported argument.
	problem func(value any) string
	refused []string // values that RabbitMQ supports but this server does not
}

// queueArguments returns the arguments in the order in which RabbitMQ compares them.
func queueArguments() []argument {
	return []argument{
		{name: "x-expires", problem: number(idleProblem)},
		{name: "x-message-ttl", problem: number(expiryProblem)},
		{name: "x-dead-letter-exchange", problem: word("")},
		{name: "x-dead-letter-routing-key", problem: word("")},
		{name: "x-dead-letter-strategy", only: "quorum"},
		{name: "x-delivery-limit", only: "quorum", problem: unchecked},
		{name: "x-delayed-retry-type"},
		{name: "x-delayed-retry-min"},
		{name: "x-delayed-retry-max"},
		{name: "x-max-length", problem: number(negative)},
		{name: "x-max-length-bytes", problem: number(negative)},
		{name: "x-max-in-memory-length", only: "quorum", problem: number(negative)},
		{name: "x-max-in-memory-bytes", only: "quorum", problem: number(negative)},
		{name: "x-max-priority", only: "classic"},
		{name: "x-overflow", problem: word("invalid_overflow", "drop-head"), refused: []string{"reject-publish", "reject-publish-dlx"}},
		{name: "x-queue-mode", only: "classic", problem: word(`"unsupported queue mode '%s'"`, "default", "lazy")},
		{name: "x-queue-version", only: "classic", problem: number(version)},
		{name: "x-single-active-consumer", problem: boolean},
		{name: "x-queue-type", problem: word(`"unsupported queue type '%s'"`, "classic", "quorum"), refused: []string{"stream"}},
		{name: "x-queue-master-locator", only: "classic", problem: unchecked},
		{name: "x-quorum-initial-group-size", only: "quorum", problem: number(negative)},
		{name: "x-queue-leader-locator", problem: word("")},
		{name: "x-max-age", only: "stream"},
		{name: "x-stream-max-segment-size-bytes", only: "stream"},
		{name: "x-initial-cluster-size", only: "stream"},
	}
}

func unchecked(any) string { return "" }

// number returns a validator for integers that pass check.
func number(check func(int64) string) func(any) string {
	return func(v any) string {
		n, ok := integer(v)
		if !ok {
			return fmt.Sprintf(`"expected integer, got %s"`, kindOf(v))
		}
		return check(n)
	}
}

func negative(n int64) string {
	if n < 0 {
		return "{value_negative," + strconv.FormatInt(n, 10) + "}"
	}
	return ""
}

const tenYears = 315_360_000_000 // milliseconds, RabbitMQ's bound for a time to live

func expiryProblem(n int64) string {
	if n > tenYears {
		return "{value_too_large," + strconv.FormatInt(n, 10) + "}"
	}
	return negative(n)
}

// idleProblem validates x-expires, which must not be zero.
func idleProblem(n int64) string {
	if n == 0 {
		return "{value_zero,0}"
	}
	return expiryProblem(n)
}

func version(n int64) string {
	if n != 1 && n != 2 {
		return fmt.Sprintf(`"unsupported queue version '%d'"`, n)
	}
	return ""
}

func boolean(v any) string {
	if _, ok := v.(bool); !ok {
		return "{unacceptable_type," + kindOf(v) + "}"
	}
	return ""
}

// word returns a validator for strings, restricted to known unless that is empty.
func word(problem string, known ...string) func(any) string {
	return func(v any) string {
		s, ok := v.(string)
		switch {
		case !ok:
			return "{unacceptable_type," + kindOf(v) + "}"
		case len(known) == 0 || slices.Contains(known, s):
			return ""
		}
		return strings.ReplaceAll(problem, "%s", s)
	}
}

// checkArguments validates args with the error texts of rabbit_amqqueue.
func checkArguments(r, kind string, args wire.Table) error {
	for _, a := range queueArguments() {
		v, ok := args.Get(a.name)
		s, _ := v.(string)
		switch {
		case !ok:
			continue
		case a.only != "" && a.only != kind:
			return preconditionFailed("invalid arg '%s' for %s of queue type rabbit_%s_queue", a.name, r, kind)
		case a.problem == nil:
			return notServed(a.name)
		case slices.Contains(a.refused, s):
			return notServed(a.name + "=" + s)
		case a.name == "x-dead-letter-exchange" && kindOf(v) != "longstr":
			return preconditionFailed("invalid type '%s' for arg '%s' in %s", kindOf(v), a.name, r)
		}
		problem := a.problem(v)
		_, hasExchange := args.Get("x-dead-letter-exchange")
		keyWithoutExchange := a.name == "x-dead-letter-routing-key" && !hasExchange
		if problem == "" && keyWithoutExchange {
			problem = "routing_key_but_no_dlx_defined"
		}
		if problem != "" {
			return preconditionFailed("invalid arg '%s' for %s: %s", a.name, r, problem)
		}
	}
	return nil
}

// sameArguments compares a queue's arguments with a redeclaration.
func sameArguments(r string, have, got wire.Table) error {
	for _, a := range queueArguments() {
		was, had := have.Get(a.name)
		is, has := got.Get(a.name)
		defaultType := a.name == "x-queue-type" && (was == "classic" || is == "classic")
		switch {
		case had == has && equivalent(was, is):
		case had && has:
			return inequivalent(a.name, r, quoted(is), quoted(was))
		case defaultType: // classic is equivalent to no type
		default:
			return inequivalent(a.name, r, described(is, has), described(was, had))
		}
	}
	return nil
}

func described(v any, there bool) string {
	if !there {
		return "none"
	}
	return fmt.Sprintf("the value '%v' of type '%s'", v, kindOf(v))
}

// equivalent compares integers regardless of width, and other values by type and value.
func equivalent(a, b any) bool {
	x, okX := integer(a)
	y, okY := integer(b)
	return okX && okY && x == y || reflect.DeepEqual(a, b)
}

// integer reads any integer type. Timestamps are not integers here, as on RabbitMQ.
func integer(v any) (int64, bool) {
	r := reflect.ValueOf(v)
	switch {
	case kindOf(v) == "timestamp":
		return 0, false
	case r.CanInt():
		return r.Int(), true
	case r.CanUint():
		return int64(r.Uint()), true
	}
	return 0, false
}

// kindOf names a value's type as RabbitMQ's error texts do.
func kindOf(v any) string {
	return map[string]string{"<nil>": "void", "bool": "bool", "int8": "byte", "uint8": "unsignedbyte", "int16": "short", "uint16": "unsignedshort",
		"int32": "signedint", "uint32": "unsignedint", "int64": "long", "float32": "float", "float64": "double", "string": "longstr", "[]uint8": "binary",
		"amqp.Decimal": "decimal", "amqp.Timestamp": "timestamp", "amqp.Table": "table", "amqp.Array": "array"}[fmt.Sprintf("%T", v)]
}
