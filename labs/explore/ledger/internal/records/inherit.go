package records

// Inherit takes over what the finished records of another run have learned about the program.
func (r *Records) Inherit(from *Records) {
	r.Queue, r.Threads = from.Queue.Learned(), from.Threads
	r.requests.Inherit(&from.requests)
	from.EachRead(r.reading)
}
