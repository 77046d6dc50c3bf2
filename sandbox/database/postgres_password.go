package database

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// A client of PostgreSQL sends its password as it is if the server asks for that. So a program can give mqlab the
// password for a copy, wherever it keeps its settings.

// CouldAskProgram reports whether the copy for an account lacks a password that the program's own login would show.
func (s *Server) CouldAskProgram(ctx context.Context, a Account) bool {
	if _, prepared := s.prepared.Load(a); prepared || s.Kind != scenario.ProbePostgres {
		return false
	}
	defer s.Owner.Preparing()(nil)
	s.preparing.Lock()
	defer s.preparing.Unlock()
	if slices.Contains(s.filled, a.Database) {
		return false
	}
	_, err := s.sourceOf(connect.Through(ctx, nil), a)
	return errors.Is(err, errNoPassword)
}

// askPassword learns nothing from a client without a password, which hangs up. The copy then says what is missing.
func (p postgres) askPassword(c *Client, a Account) {
	question, _ := new(pgproto3.AuthenticationCleartextPassword).Encode(nil) // it has no fields
	if _, err := c.Write(question); err != nil {
		return
	}
	if kind, err := c.in.ReadByte(); err != nil || kind != 'p' {
		return
	}
	var answer pgproto3.PasswordMessage
	if message, err := readMessage(c, binary.BigEndian.Uint32); err == nil && answer.Decode(message[4:]) == nil {
		p.Logins.told.Store(a, answer.Password)
	}
}
