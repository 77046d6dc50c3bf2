package jobs

// Learned returns the queue as another run of the same worker finds it.
//
// Deprecated: use the knowledge of the ledger.
func (q *Queue) Learned() Queue { return Known(KnowledgeOf(q)) }
