package pulsar

// stats returns the topic's current statistics in the admin API's format.
func (t *topic) stats() any {
	subs := map[string]any{}
	for name, s := range t.subs {
		kind, unacknowledged, consumers := "None", int64(0), []any{}
		for _, co := range s.consumers {
			n := co.unacknowledged()
			kind, unacknowledged = s.kind.String(), unacknowledged+n
			consumers = append(consumers, map[string]any{"consumerName": co.name, "unackedMessages": n})
		}
		subs[name] = map[string]any{"type": kind, "msgBacklog": s.backlog(), "msgDelayed": len(s.early), "unackedMessages": unacknowledged, "consumers": consumers}
	}
	deduplication := "Disabled"
	if t.last != nil {
		deduplication = "Enabled"
	}
	return map[string]any{"subscriptions": subs, "deduplicationStatus": deduplication}
}
