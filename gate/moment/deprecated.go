package moment

// Of returns the moment with the facts that a single write shows.
//
// Deprecated: Use Namer.Describe, which also knows the earlier writes of the connection.
func (m Moment) Of(data []byte) Moment {
	described, _ := new(Namer).Describe(m, data)
	endsBlindly := described.Commits() // the transaction's changes came in earlier writes
	m.Log, m.Encrypted, m.Reads = described.Log, described.Encrypted, described.Reads && !endsBlindly
	return m
}

// Title returns a name that points to the code behind a request, or "" if the moment's text does so.
//
// Deprecated: Use Namer.Describe.
func (n *Namer) Title(m Moment, data []byte) string {
	m, _ = n.Describe(m, data)
	return m.Title
}
