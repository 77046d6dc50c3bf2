package runtest

// StoreThenAck is a right handler.
func StoreThenAck(p *Process, id string) {
	p.Store("done", id)
	p.Ack()
}

// MarkThenWork loses the work of a message after a crash between its two writes.
func MarkThenWork(p *Process, id string) {
	if !p.Has("seen", id) {
		p.Insert("seen", id)
		p.Insert("done", id)
	}
	p.Ack()
}

// InsertThenAck repeats the work of a message that comes again.
func InsertThenAck(p *Process, id string) {
	p.Insert("done", id)
	p.Ack()
}
