package remoting

import (
	"encoding/json"
	"fmt"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// good is an answer of success with fields, given as name and value in turn.
func good(pairs ...any) *wire.Frame {
	c := &wire.Frame{Fields: map[string]string{}}
	for i := 0; i+1 < len(pairs); i += 2 {
		c.Fields[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
	}
	return c
}

// goodBody is an answer of success with a JSON body.
func goodBody(v any) *wire.Frame {
	b, err := json.Marshal(v)
	if err != nil {
		return bad(wire.SystemError, "%v", err)
	}
	return &wire.Frame{Body: b}
}

// bad is a refusal.
func bad(code int, format string, args ...any) *wire.Frame {
	return &wire.Frame{Code: code, Remark: fmt.Sprintf(format, args...)}
}
