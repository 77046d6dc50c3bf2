package database

import (
	"context"
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// HoldRows is described at the sandbox.
func (s *Server) HoldRows(ctx context.Context, database string, tables []string, during func() error) error {
	quote := `"`
	if s.Kind == scenario.ProbeMySQL {
		quote = "`"
	}
	quoted := strings.NewReplacer(quote, quote+quote, ".", quote+"."+quote)
	return withSQL(ctx, s.probe(database), func(db session) error {
		tx, err := db.BeginTx(ctx, nil)
		if err != nil {
			return err
		}
		defer tx.Rollback() //nolint:errcheck // the end of the connection releases the locks too
		for _, table := range tables {
			if _, err := tx.ExecContext(ctx, "SELECT 1 FROM "+quote+quoted.Replace(table)+quote+" FOR UPDATE"); err != nil { //nolint:gosec // the name is quoted
				return fmt.Errorf("lock the rows of %s: %w", table, err)
			}
		}
		return during()
	})
}
