package remoting

import (
	"encoding/json"
	"fmt"

	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// success builds a response from alternating field names and values.
func success(pairs ...any) *wire.Frame {
	c := &wire.Frame{Fields: map[string]string{}}
	for i := 0; i+1 < len(pairs); i += 2 {
		c.Fields[fmt.Sprint(pairs[i])] = fmt.Sprint(pairs[i+1])
	}
	return c
}

// successBody builds a response with a JSON body.
func successBody(v any) *wire.Frame {
	b, err := json.Marshal(v)
	if err != nil {
		return failure(wire.SystemError, "%v", err)
	}
	return &wire.Frame{Body: b}
}

func failure(code int, format string, args ...any) *wire.Frame {
	return &wire.Frame{Code: code, Remark: fmt.Sprintf(format, args...)}
}
