package scenario

// Listing is the source of a design's handler, with the line of each thing that the handler does.
type Listing struct {
	File  string
	First int // the number of the first line
	Lines []string
	// New and Known map checkpoints and status words to line numbers, for a new message and for a known duplicate.
	New, Known map[string]int
}
