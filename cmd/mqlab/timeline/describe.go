package timeline

import (
	"cmp"
	"fmt"
	"os"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// phrases maps status words to timeline texts. $NAME stands for a field of the log line.
var phrases = map[string]struct {
	text   string
	colour tone
}{
	"changed":             {"$moment", plain},
	"published":           {"$moment", plain},
	"confirmed":           {"sent and confirmed", plain},
	"produced":            {"sent and confirmed", plain},
	"unconfirmed":         {"sent without waiting for a confirm", odd},
	"half_stored":         {"sent, not yet visible to consumers", plain},
	"asked":               {"the broker checks the transaction: $answer", odd},
	"rolled_back":         {"order rolled back", odd},
	"returned":            {"returned by the broker as unroutable", bad},
	"received":            {"delivered", plain},
	"business_committed":  {"row committed", good},
	"duplicate_skipped":   {"seen before: skipped", good},
	"redelivered_skipped": {"marked as redelivered: skipped", odd},
	"effect_done":         {"SIDE EFFECT performed", good},
	"effect_repeated":     {"the sink knows the key: no second effect", good},
	"effect_refused":      {"refused by the sink", odd},
	"retry":               {"will be retried", odd},
	"poison_to_dlq":       {"becomes a DEAD LETTER", odd},
	"archived":            {"deletes $processed_rows markers", odd},
	"redriven":            {"redriven and confirmed", plain},
	"read":                {"found in the output", plain},
	"acknowledged":        {"acknowledged", good},
	"given_back":          {"rejected", odd},
	"ended":               {"exits: $exit", odd},
	"ack_refused":         {"ack REFUSED: $error", odd},
	"ack_unanswered":      {"ack unanswered: $error", odd},
	"crash_injected":      {fmt.Sprintf("DIES (exit %d)", gate.ExitHalt), bad},
	"cut":                 {"loses its connections", odd},
	"failed":              {"fails: $error", bad},
	"snapshot":            {"$business_rows rows of finished work", plain},
}

// describe returns the timeline text for a log line, or "" if the timeline omits the line.
func describe(l labs.Line) (string, tone) {
	text, colour := phrase(l)
	return os.Expand(text, func(key string) string {
		if key == "error" {
			return cmp.Or(l.Get("error"), l.Get("errorType"))
		}
		return l.Get(key)
	}), colour
}

// phrase selects the unexpanded text for a log line.
func phrase(l labs.Line) (string, tone) {
	if l.Get("fault") != "" {
		return "FAULT: $fault", bad
	}
	switch l.Get("status") {
	case "effect_asked":
		if l.Get("known") == "true" {
			return "sink queried: effect already performed", plain
		}
		return "sink queried: effect not performed", plain
	case "business_failed":
		switch l.Get("requeued") {
		case "true":
			return "fails and is requeued: $error", odd
		case "":
			return "fails: $error", odd
		}
		return "fails permanently: $error", odd
	case "subscribed":
		if l.Get("settled") == "true" {
			return "subscribed to $destination with auto-ack", odd
		}
		return "subscribed to $destination", plain
	case "buried":
		if l.Get("done") != "" {
			return "$done", plain
		}
		return "could not be removed from its group: $error", plain
	case "row":
		return rowPhrase(l), plain
	}
	p := phrases[l.Get("status")]
	return p.text, p.colour
}

func rowPhrase(l labs.Line) string {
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
