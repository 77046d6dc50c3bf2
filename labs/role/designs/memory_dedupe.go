package designs

import "context"

// MemoryDedupe keeps processed keys in a map and skips duplicates while the process lives. A
// crash loses the map, so the redelivery writes a second row.
type MemoryDedupe struct {
	sequential
	seen map[string]bool
}

// NewMemoryDedupe returns a MemoryDedupe that has seen no keys.
func NewMemoryDedupe() *MemoryDedupe { return &MemoryDedupe{seen: map[string]bool{}} }

// Handle looks into the map, commits the row, adds the key to the map, then acknowledges.
func (m *MemoryDedupe) Handle(ctx context.Context, w *Work) error {
	if m.seen[w.Key] {
		return w.skipAndAck(ctx)
	}
	if err := w.commitRow(ctx); err != nil {
		return err
	}
	m.seen[w.Key] = true
	return w.Ack(ctx)
}
