package labs

import (
	"slices"
	"strings"
)

// Topic is a group of built-in labs, in the order in which to teach them.
type Topic struct {
	Title string
	Labs  []string // without the broker
}

// Topics returns a course whose labs build on each other and run on every broker, and then the other labs by topic.
func Topics() []Topic {
	topic := func(title, labs string) Topic { return Topic{title, strings.Fields(labs)} }
	return []Topic{
		topic("A course", `basic no-dedupe-crash ack-first-crash split-transaction-crash consumer-crash check-then-insert-race
			producer-retry producer-retry-business-key effect-crash effect-key-crash dual-write-lost outbox-crash retry-dlq`),
		topic("More consumer designs", `crash-before-commit business-first-crash memory-dedupe-crash skip-redelivered-crash async-pool-crash
			balance-only-crash account-flow-crash state-machine-crash postgres-crash`),
		topic("Markers and their keys", `setnx-crash setnx-error setnx-error-delete copy-by-id copy-by-key retention-window retention-window-unique`),
		topic("Ways to stop", `graceful-stop grace-expired consumer-crash-kill consumer-crash-dynamic consumer-crash-next-protocol`),
		topic("Several consumers", `claim-race postgres-claim-race slow-consumer-no-dedupe slow-consumer rebalance-duplicate subscription-mismatch`),
		topic("Side effects", `effect-unanswered reconsume-after-effect two-phase-claim-crash two-phase-claim-resend eos-external-db eos-read-uncommitted`),
		topic("Sends and their confirms", `producer-retry-same-id confirm-lost idempotent-producer-off idempotent-producer unroutable-silent unroutable
			oneway-lost send-status send-status-slave`),
		topic("A database and a broker", `phantom-message outbox-crash-fresh-id outbox-two-relays dedup-producer transaction half-message-crash
			half-message-rollback`),
		topic("Retries and dead letters", `retry-dlq-by-broker retry-dlq-crash poison-kills dlq-unattended redrive-around-flow redrive-same-flow`),
		topic("Operating a broker", `broker-kill retention reset-offset reset-offset-skip query-by-key message-trace`),
	}
}

// Place returns the topic of a lab and its rank among all labs. Unknown labs come last.
func Place(name string) (topic string, rank int) {
	for _, t := range Topics() {
		if i := slices.Index(t.Labs, name); i >= 0 {
			return t.Title, rank + i
		}
		rank += len(t.Labs)
	}
	return "Other labs", rank
}
