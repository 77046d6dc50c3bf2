package records

// Inherit takes over what the finished records of another run have learned about the program.
//
// Deprecated: use Config.Known.
func (r *Records) Inherit(from *Records) { Know(r, KnowledgeOf(from)) }
