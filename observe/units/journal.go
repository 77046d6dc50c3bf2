package units

import "github.com/mqlab/mqlab/observe/moment"

// Journal follows the changes of one instance. SQLite ends the rollback of a killed transaction like a commit, but has
// written no journal before it.
type Journal struct{ written bool }

// RollsBack takes each change, and reports whether it is a part of such a rollback.
func (j *Journal) RollsBack(m moment.Moment) bool {
	if m.Provisional {
		j.written = j.written || m.Verb == "write" && m.Target != m.Database()
		return !j.written && m.Target == m.Database()
	}
	isRollback := InSQLite(m) && !j.written
	j.written = false
	return isRollback
}
