package operation

import (
	"fmt"
	"testing"
)

func TestRedisCommandsOfACutWrite(t *testing.T) {
	for data, want := range map[string]string{
		"*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nGET\r\n$5\r\nord": "[[MULTI] [GET ord]]",
		"*2\r\n$3\r\nGET\r\n$":                              "[[GET]]",
		"*2\r\n$3\r\nGET\r\n$5\r\n":                         "[[GET ]]",
		"*2\r\n$4\r\nECHO\r\n$9000000\r\nlong":              "[[ECHO long]]",
		"GET /":                                             "[]",
	} {
		if got := fmt.Sprint(RedisCommands([]byte(data))); got != want {
			t.Errorf("%q has the commands %s, want %s", data, got, want)
		}
	}
}
