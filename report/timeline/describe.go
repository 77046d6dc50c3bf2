package timeline

import (
	"cmp"
	"fmt"
	"os"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// phrases maps status words to timeline texts. $NAME stands for a field of the log line.
var phrases = map[string]struct {
	text   string
	colour Tone
}{
	"changed":             {"$moment", Plain},
	"published":           {"$moment", Plain},
	"confirmed":           {"sent and confirmed", Plain},
	"produced":            {"sent and confirmed", Plain},
	"unconfirmed":         {"sent without waiting for a confirm", Odd},
	"retried":             {"no answer: sends again", Odd},
	"swallowed":           {"the send fails, and the error is ignored", Odd},
	"half_stored":         {"sent, not yet visible to consumers", Plain},
	"asked":               {"the broker checks the transaction: $answer", Odd},
	"rolled_back":         {"order rolled back", Odd},
	"returned":            {"returned by the broker as unroutable", Bad},
	"received":            {"delivered", Plain},
	"business_committed":  {"row committed", Good},
	"marker_committed":    {"marker committed", Plain},
	"duplicate_skipped":   {"seen before: skipped", Good},
	"redelivered_skipped": {"marked as redelivered: skipped", Odd},
	"effect_done":         {"SIDE EFFECT performed", Good},
	"effect_repeated":     {"the sink knows the key: no second effect", Good},
	"effect_refused":      {"refused by the sink", Odd},
	"retry":               {"will be retried", Odd},
	"poison_to_dlq":       {"becomes a DEAD LETTER", Odd},
	"archived":            {"deletes $processed_rows markers", Odd},
	"redriven":            {"redriven and confirmed", Plain},
	"read":                {"found in the output", Plain},
	"acknowledged":        {"acknowledged", Good},
	"given_back":          {"rejected", Odd},
	"requested":           {"request, attempt $attempt", Plain},
	"request_failed":      {"the request fails: $reason", Odd},
	"called":              {"gets the request", Plain},
	"answered":            {"answers: success", Good},
	"restored":            {"the outage is over after $after", Plain},
	"skipped":             {"the clock skips $after", Plain},
	"ended":               {"exits: $exit", Odd},
	"send_failed":         {"the publish to $destination fails: $reason", Odd},
	"refused":             {"the broker objects: $reason", Odd},
	"ack_refused":         {"ack REFUSED: $error", Odd},
	"ack_unanswered":      {"ack unanswered: $error", Odd},
	"crash_injected":      {fmt.Sprintf("DIES (exit %d)", gate.ExitHalt), Bad},
	"cut":                 {"loses its connections", Odd},
	"failed":              {"fails: $error", Bad},
	"snapshot":            {"$business_rows rows of finished work", Plain},
}

// describe returns the timeline text for a log line, or "" if the timeline omits the line.
func describe(l scenario.Line) (string, Tone) {
	text, colour := phrase(l)
	return os.Expand(text, func(key string) string {
		if key == "error" {
			return cmp.Or(l.Get("error"), l.Get("errorType"))
		}
		return l.Get(key)
	}), colour
}

// phrase selects the unexpanded text for a log line.
func phrase(l scenario.Line) (string, Tone) {
	if l.Get("fault") != "" {
		return "FAULT: $fault", Bad
	}
	switch l.Get("status") {
	case "effect_asked":
		if l.Get("known") == "true" {
			return "sink queried: effect already performed", Plain
		}
		return "sink queried: effect not performed", Plain
	case "business_failed":
		switch l.Get("requeued") {
		case "true":
			return "fails and is requeued: $error", Odd
		case "":
			return "fails: $error", Odd
		}
		return "fails permanently: $error", Odd
	case "subscribed":
		if l.Get("settled") == "true" {
			return "subscribed to $destination with auto-ack", Odd
		}
		return "subscribed to $destination", Plain
	case "listening":
		if l.Get("port") != "" {
			return "listens on port $port", Plain
		}
	case "buried":
		if l.Get("done") != "" {
			return "$done", Plain
		}
		return "could not be removed from its group: $error", Plain
	case "row":
		return rowPhrase(l), Plain
	}
	p := phrases[l.Get("status")]
	return p.text, p.colour
}

func rowPhrase(l scenario.Line) string {
	switch l.Get("table") {
	case "accounts":
		return "$customerId has $amountCents cents"
	case "orders", "":
		if state := l.Get("state"); state == "" || state == "PAID" {
			return "has a row"
		}
		return "has a row $state"
	}
	return ""
}

// The parties that steps talk to.
const (
	Broker   = "broker"
	Database = "data" + storeSuffix
	Service  = scenario.Sink
	caller   = "caller" // the step that makes the requests of a test
)

// route returns the parties between which a log line's message or data moves. If nothing moves,
// both parties are the same.
func route(step, status string) (from, to string) {
	switch status {
	case "confirmed", "produced", "unconfirmed", "half_stored", "published", "redriven", "acknowledged", "given_back", "retry", "poison_to_dlq":
		return step, Broker
	case "received", "returned", "asked", "read", "ack_refused":
		return Broker, step
	case "business_committed", "marker_committed", "changed", "archived", "rolled_back":
		return step, Database
	case "called":
		return caller, step
	case "answered":
		return step, caller
	case "row", "snapshot":
		return Database, Database
	}
	return step, step
}

// Action explains the action of a test's fault.
func Action(how string) string { return scenario.Strike{How: how}.Kind().Story }
