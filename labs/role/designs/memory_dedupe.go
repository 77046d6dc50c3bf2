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

// Handle checks the map, writes, records the key, then acknowledges.
func (m *MemoryDedupe) Handle(ctx context.Context, w *Work) error {
	if m.seen[w.Key] {
		return w.skipped(ctx)
	}
	if err := w.insert(ctx); err != nil {
		return err
	}
	m.seen[w.Key] = true
	return w.Ack(ctx)
}
