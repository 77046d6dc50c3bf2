package operation

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
)

// futureTime matches SQL that computes a time ahead of the server's clock, such as now() + interval '30 seconds'.
var futureTime = lazy.Regexp(`(?:now\(\d?\)|_timestamp(?:\(\d?\))?)\s*[+,]\s*(?:interval\s*)?'?(\d+)'?\s*(s|min|h)`)

// Expiry returns the time to live that a request gives to a Redis key or to the rows of a statement, or 0. subject is
// the same when the program renews it.
func (o Operation) Expiry() (subject string, ttl time.Duration) {
	if o.Protocol != Redis {
		found := futureTime().FindStringSubmatch(strings.ToLower(o.Text))
		if found == nil {
			return "", 0
		}
		unit := map[string]time.Duration{"s": time.Second, "min": time.Minute, "h": time.Hour}[found[2]]
		return o.Name, durationOf(found[1], unit)
	}
	if len(o.Args) < 2 {
		return "", 0
	}
	return o.Args[0], redisTTL(o.Text, o.Args[1:])
}

func redisTTL(command string, args []string) time.Duration {
	switch command {
	case "EXPIRE", "SETEX":
		return durationOf(args[0], time.Second)
	case "PEXPIRE", "PSETEX":
		return durationOf(args[0], time.Millisecond)
	case "SET", "GETEX":
		for i, option := range args[:len(args)-1] {
			switch strings.ToUpper(option) {
			case "EX":
				return durationOf(args[i+1], time.Second)
			case "PX":
				return durationOf(args[i+1], time.Millisecond)
			}
		}
	}
	return 0
}

func durationOf(digits string, unit time.Duration) time.Duration {
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || n > int64(math.MaxInt64/unit) {
		return 0
	}
	return time.Duration(max(0, n)) * unit
}
