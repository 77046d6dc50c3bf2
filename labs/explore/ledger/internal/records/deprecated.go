package records

// Inherit takes over what the finished records of another run have learned about the program.
//
// Deprecated: use Config.Known.
func (r *Records) Inherit(from *Records) { Know(r, KnowledgeOf(from)) }

// Listens reports whether the instance has opened a port of its own choice. It needs the lock.
//
// Deprecated: the engine no longer asks.
func (i *Instance) Listens() bool { return len(i.ports) > 0 }
