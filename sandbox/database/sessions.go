package database

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"sync"
)

// sessions holds the IDs of the clients' connections since the latest restore. An audit trail may store them.
type sessions struct {
	mu  sync.Mutex
	ids []int
}

func (s *sessions) add(ids ...uint32) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range ids {
		s.ids = append(s.ids, int(id))
	}
}

func (s *sessions) list() []int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ids)
}

func (s *sessions) reset() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids = nil
}

// answers copies what PostgreSQL sends, and notes the process ID in its answer to the login.
func (p postgres) answers(to io.Writer, from io.Reader) error {
	const keyData, ready, withID = 'K', 'Z', 8
	login := io.TeeReader(from, to)
	for kind := []byte{0}; kind[0] != ready; {
		if _, err := io.ReadFull(login, kind); err != nil {
			return err
		}
		message, err := readMessage(login, binary.BigEndian.Uint32)
		if err != nil {
			return err
		}
		if kind[0] == keyData && len(message) >= withID {
			p.sessions.add(binary.BigEndian.Uint32(message[4:]))
		}
	}
	return unchanged(to, from)
}

// skipSessions uses up some of MySQL's connection IDs. They begin at 1, so a small amount could pass for one.
func (m *mysql) skipSessions(ctx context.Context) error {
	const skipped = 50 // less than any sequence moves
	for range skipped {
		server, _, err := m.dialGreeted(ctx)
		if err != nil {
			return fmt.Errorf("use up a connection ID: %w", err)
		}
		_ = server.Close()
	}
	return nil
}
